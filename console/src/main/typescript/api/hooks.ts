import { useEffect, useState } from "preact/hooks";
import { type ApiError, asApiError, getJson } from "./client";
import { Informer, type Snapshot } from "./informer";
import type { ApiObject } from "./types";

const informers = new Map<string, Informer<ApiObject>>();

/** Returns a live collection. Each one holds a connection, so a view uses at most two. */
export function useCollection<T extends ApiObject>(path: string): Snapshot<T> {
  const informer = informers.get(path) ?? new Informer(path);
  informers.set(path, informer);
  const [, setSnapshot] = useState(informer.snapshot);
  useEffect(() => {
    setSnapshot(informer.snapshot);
    return informer.subscribe(() => setSnapshot(informer.snapshot));
  }, [informer]);
  return informer.snapshot as Snapshot<T>;
}

export interface QueryResult<T> {
  data?: T;
  error?: ApiError;
}

const RETRY_MILLIS = 5000;
const SETTLE_MILLIS = 1000;

/**
 * Fetches a URL, unless it is empty. The previous result for the same URL stays while a new one loads.
 *
 * @param version a change fetches again, after a pause that lets a burst of changes cost one request
 * @param pollMillis the pause between fetches; without it, only transient failures are repeated
 */
export function useQuery<T>(url: string, version = "", pollMillis?: number): QueryResult<T> {
  const [result, setResult] = useState<QueryResult<T> & { url?: string }>({});
  useEffect(() => {
    if (!url) return;
    const abort = new AbortController();
    let timer = setTimeout(load, result.url === url ? SETTLE_MILLIS : 0);
    async function load() {
      let pause = pollMillis;
      try {
        if (!pollMillis || !document.hidden) setResult({ url, data: await getJson<T>(url, abort.signal) });
      } catch (caught) {
        if (abort.signal.aborted) return;
        const error = asApiError(caught);
        setResult({ url, error });
        if (pause || error.isTransient) pause = RETRY_MILLIS;
      }
      if (pause && !abort.signal.aborted) timer = setTimeout(load, pause);
    }
    return () => {
      abort.abort();
      clearTimeout(timer);
    };
  }, [url, version, pollMillis]);
  return result.url === url ? result : {};
}

/** Returns the first objects of a collection, as suggestions for an input. A viewer without access gets none. */
export function useSuggestions<T extends ApiObject>(path: string): T[] {
  return useQuery<{ items: T[] }>(`${path}?limit=200`).data?.items ?? [];
}
