import type { ApiError } from "./api/client";
import { isRelayed, setToken, token } from "./api/session";

/** The page for a browser whose credential is missing or refused, or that cannot reach the server. */
export function SignIn({ error }: { error: ApiError }) {
  return (
    <main class="sign-in">
      <h1>
        <img src="icon.svg" alt="" /> Portolan
      </h1>
      {error.code !== 401 ? (
        <>
          <p class="problem warn" role="alert">
            {error.message}
          </p>
          <button onClick={() => location.reload()}>Try again</button>
        </>
      ) : isRelayed ? (
        <>
          <h2>You need a new link</h2>
          <p>
            Each link works once. Press Enter in the terminal that runs <code>portolan console</code> or the demo, and
            open the link that it prints.
          </p>
          <p class="muted">
            If that does not help, the control cluster no longer accepts the credentials in your kubeconfig.
          </p>
        </>
      ) : (
        <TokenForm />
      )}
    </main>
  );
}

function TokenForm() {
  const submit = (event: Event) => {
    event.preventDefault();
    setToken(`${new FormData(event.currentTarget as HTMLFormElement).get("token")}`.trim());
    location.reload();
  };
  return (
    <form onSubmit={submit}>
      <h2>Sign in</h2>
      <p>
        To use your kubeconfig, run <code>portolan console</code>. Or paste a bearer token or an OIDC ID token, which
        stays in this tab.
      </p>
      {token() && (
        <p class="problem bad" role="alert">
          The token is not accepted, or has expired.
        </p>
      )}
      <label>
        Token <input name="token" type="password" required pattern="\s*[!-~]+\s*" autocomplete="off" autofocus />
      </label>
      <button class="primary">Sign in</button>
    </form>
  );
}
