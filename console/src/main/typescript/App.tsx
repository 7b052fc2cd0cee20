import { useEffect, useState } from "preact/hooks";
import { paths } from "./api/client";
import { useSuggestions } from "./api/hooks";
import { isRelayed, setToken, token } from "./api/session";
import { currentRoute, href, navigate } from "./route";
import { toggleTheme } from "./theme";
import { PauseBanner } from "./ui/PauseBanner";
import { DnsView } from "./views/DnsView";
import { EventsView } from "./views/EventsView";
import { MembersView } from "./views/MembersView";
import { RolloutsView } from "./views/RolloutsView";
import { RoutesView } from "./views/RoutesView";
import { VolumesView } from "./views/VolumesView";
import { WorkloadsView } from "./views/WorkloadsView";

const VIEWS = [
  { id: "members", title: "Members", View: MembersView },
  { id: "workloads", title: "Workloads", View: WorkloadsView },
  { id: "rollouts", title: "Rollouts", View: RolloutsView },
  { id: "volumes", title: "Volumes", View: VolumesView },
  { id: "dns", title: "DNS", View: DnsView },
  { id: "routes", title: "Routes", View: RoutesView },
  { id: "events", title: "Events", View: EventsView },
] as const;

/** The frame around the views: navigation, the namespace, and the keyboard shortcuts. */
export function App({ user }: { user: string }) {
  const [route, setRoute] = useState(currentRoute);
  const namespaces = useSuggestions(paths.namespaces);
  const { id, title, View } = VIEWS.find((view) => view.id === route.view) ?? VIEWS[0];
  useEffect(() => {
    const listening = new AbortController();
    addEventListener("hashchange", () => setRoute(currentRoute()), listening);
    addEventListener("keydown", onShortcut, listening);
    setRoute(currentRoute());
    return () => listening.abort();
  }, []);
  useEffect(() => {
    document.title = `${title} · Portolan`;
  }, [title]);
  return (
    <>
      <header class="top">
        <h1>
          <img src="icon.svg" alt="" /> Portolan
        </h1>
        <nav aria-label="Views">
          {VIEWS.map((view, index) => (
            <a
              href={href(view.id)}
              aria-current={view.id === id ? "page" : undefined}
              aria-keyshortcuts={`${index + 1}`}
              title={`Press ${index + 1}`}
            >
              {view.title}
            </a>
          ))}
        </nav>
        <label>
          Namespace
          <input
            list="namespaces"
            placeholder="All"
            maxLength={63}
            spellcheck={false}
            autocomplete="off"
            ref={(input) => showNamespace(input, route.namespace)}
            onChange={(event) => navigate(id, { namespace: event.currentTarget.value.trim() })}
          />
        </label>
        <datalist id="namespaces">
          {namespaces.map(({ metadata }) => (
            <option value={metadata.name} />
          ))}
        </datalist>
        <span class="user" title="The console only reads, with this user's permissions">
          {user}
        </span>
        {!isRelayed && token() && <button onClick={signOut}>Sign out</button>}
        <button
          class="theme"
          onClick={toggleTheme}
          aria-label="Switch between light and dark"
          title="Switch between light and dark"
        />
      </header>
      <PauseBanner />
      <main>
        <View key={route.namespace} {...route} />
      </main>
    </>
  );
}

/** Sets the input's text, unless the user is typing in it. */
function showNamespace(input: HTMLInputElement | null, namespace: string) {
  if (input && input !== document.activeElement) input.value = namespace;
}

function signOut() {
  setToken(null);
  location.reload();
}

function onShortcut(event: KeyboardEvent) {
  const target = event.target as HTMLElement;
  if (event.ctrlKey || event.metaKey || event.altKey) return;
  if (target.matches("input:not([type=checkbox]), select")) {
    if (event.key === "Escape") target.blur();
    return;
  }
  const view = VIEWS[Number(event.key) - 1];
  if (view) {
    navigate(view.id);
  } else if (event.key === "/") {
    event.preventDefault();
    document.querySelector<HTMLElement>("main input")?.focus();
  } else if (event.key === "Escape") {
    document.querySelector<HTMLElement>(".close")?.click();
  }
}
