// The browser's credential. Behind `portolan console` it is the relay's session token, which dies with that process
// and may be shared by tabs. On the daemon's own port it is the user's bearer token, which stays in one tab.

/** The daemon speaks only HTTPS, and the relay on loopback only HTTP. */
export const isRelayed = location.protocol === "http:";

const storage = isRelayed ? localStorage : sessionStorage;

export const token = () => storage.getItem("token");

export function setToken(value: string | null) {
  if (value === null) storage.removeItem("token");
  else storage.setItem("token", value);
}

/** The namespace of the kubeconfig's context, for viewers who may not list all namespaces. */
export const defaultNamespace = () => storage.getItem("namespace") ?? "default";

export const hasLinkCode = () => isRelayed && location.hash.startsWith("#code=");

/** Exchanges the code of a link for the session token, and removes it from the address bar. */
export async function redeemLinkCode() {
  if (!hasLinkCode()) return;
  const code = location.hash.slice("#code=".length);
  history.replaceState(null, "", location.pathname);
  const response = await fetch("session", { method: "POST", headers: { Authorization: `Bearer ${code}` } });
  if (response.ok) {
    const session: { token: string; namespace: string } = await response.json();
    setToken(session.token);
    storage.setItem("namespace", session.namespace);
  }
}
