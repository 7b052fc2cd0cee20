import { url } from "./api/client";

/** The page's state. It is kept in the URL's fragment, so that links and the back button work. */
export interface Route {
  view: string;
  /** Empty for all namespaces. */
  namespace: string;
  parameters: Record<string, string | undefined>;
}

export function currentRoute(): Route {
  const [view, query] = location.hash.replace(/^#\/?/, "").split("?");
  const { namespace = "", ...parameters } = Object.fromEntries(new URLSearchParams(query));
  return { view: view || "members", namespace, parameters };
}

/** Returns the link to a view, in the current namespace unless the parameters name another. */
export function href(view: string, parameters: Route["parameters"] = {}) {
  return url(`#/${view}`, { namespace: currentRoute().namespace, ...parameters });
}

export function navigate(view: string, parameters: Route["parameters"] = {}) {
  location.hash = href(view, parameters);
}
