import { render } from "preact";
import { ApiError, asApiError, paths, request, SIGNED_OUT, whoAmI } from "./api/client";
import { defaultNamespace, hasLinkCode, redeemLinkCode } from "./api/session";
import { App } from "./App";
import { currentRoute, href } from "./route";
import { SignIn } from "./SignIn";
import "./styles/base.css";
import "./styles/parts.css";
import "./styles/map.css";
import { applyTheme } from "./theme";

const showSignIn = (error: ApiError) => render(<SignIn error={error} />, document.body);

/** Starts a viewer who may not list all namespaces in the namespace of their kubeconfig. */
async function chooseNamespace() {
  const { view, namespace, parameters } = currentRoute();
  if (namespace) return;
  try {
    await (await request(`${paths.placements("")}?limit=1`)).text();
  } catch (error) {
    if (asApiError(error).code !== 403) throw error;
    history.replaceState(null, "", href(view, { ...parameters, namespace: defaultNamespace() }));
  }
}

async function start() {
  await redeemLinkCode();
  const user = await whoAmI();
  await chooseNamespace();
  render(<App user={user} />, document.body);
}

applyTheme();
addEventListener(SIGNED_OUT, () => showSignIn(new ApiError(401, "Signed out.")));
// A link that is pasted into an open tab changes only the fragment, which loads nothing.
addEventListener("hashchange", () => hasLinkCode() && location.reload());
start().catch((error) => showSignIn(asApiError(error)));
