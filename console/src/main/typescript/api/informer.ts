import { ApiError, asApiError, getJson, request, url } from "./client";
import type { ApiObject } from "./types";

export interface Snapshot<T> {
  /** Sorted by namespace and name. Absent until the first list has arrived. */
  items?: T[];
  error?: ApiError;
}

const PAGE_SIZE = "500";
const RETRY_MILLIS = 2000;
/** A busy federation causes at most four renders a second. */
const BATCH_MILLIS = 250;
/** Each new watch is authorized again, and lets other tabs use one of the browser's six connections. */
const WATCH_SECONDS = 20;

const sleep = (millis: number) => new Promise((resolve) => setTimeout(resolve, millis));

export const keyOf = ({ metadata }: ApiObject) => (metadata.namespace ? `${metadata.namespace}/` : "") + metadata.name;

/** A cache of one collection that follows the server by list and watch while it has subscribers. */
export class Informer<T extends ApiObject> {
  snapshot: Snapshot<T> = {};
  private objects?: Map<string, T>;
  private resourceVersion = "";
  private error?: ApiError;
  private readonly listeners = new Set<() => void>();
  private running?: AbortController;
  private batch?: number;

  constructor(private readonly path: string) {
    document.addEventListener("visibilitychange", () => this.startOrStop());
  }

  /** Returns the function that ends the subscription. */
  subscribe(listener: () => void) {
    this.listeners.add(listener);
    this.startOrStop();
    return () => {
      this.listeners.delete(listener);
      this.startOrStop();
    };
  }

  private startOrStop() {
    if (this.listeners.size === 0 || document.hidden) {
      this.running?.abort();
      this.running = undefined;
    } else if (!this.running) {
      this.running = new AbortController();
      void this.run(this.running.signal);
    }
  }

  private async run(signal: AbortSignal) {
    while (!signal.aborted) {
      try {
        if (!this.resourceVersion) await this.list(signal);
        // A server that ends each watch at once must not cause a busy loop.
        await Promise.all([this.watch(signal), sleep(RETRY_MILLIS)]);
      } catch (caught) {
        if (signal.aborted) return;
        const error = asApiError(caught);
        if (!error.isTransient) this.resourceVersion = "";
        if (error.code === 410) continue;
        if (!error.isTransient) this.objects = undefined;
        this.error = error;
        this.publish();
        await sleep(error.isTransient ? RETRY_MILLIS : 10 * RETRY_MILLIS);
      }
    }
  }

  private async list(signal: AbortSignal) {
    const objects = new Map<string, T>();
    let page: { items: T[]; metadata: { resourceVersion: string; continue?: string } } | undefined;
    do {
      page = await getJson<NonNullable<typeof page>>(
        url(this.path, { limit: PAGE_SIZE, continue: page?.metadata.continue }),
        signal,
      );
      for (const object of page.items) objects.set(keyOf(object), object);
    } while (page.metadata.continue);
    this.objects = objects;
    this.resourceVersion = page.metadata.resourceVersion;
    this.error = undefined;
    this.publish();
  }

  private async watch(signal: AbortSignal) {
    const parameters = {
      watch: "true",
      allowWatchBookmarks: "true",
      resourceVersion: this.resourceVersion,
      timeoutSeconds: `${WATCH_SECONDS}`,
    };
    // The deadline detects a connection that died silently, so that old data is not shown as live.
    const deadline = AbortSignal.any([signal, AbortSignal.timeout(2 * WATCH_SECONDS * 1000)]);
    const response = await request(url(this.path, parameters), deadline);
    if (this.error) {
      this.error = undefined;
      this.publish();
    }
    const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader();
    let partialLine = "";
    for (let chunk = await reader.read(); !chunk.done && !signal.aborted; chunk = await reader.read()) {
      const lines = (partialLine + chunk.value).split("\n");
      partialLine = lines.pop()!;
      for (const line of lines) this.apply(JSON.parse(line));
    }
  }

  private apply({ type, object }: { type: string; object: T & { code: number; message: string } }) {
    if (type === "ERROR") throw new ApiError(object.code, object.message);
    this.resourceVersion = object.metadata.resourceVersion;
    if (type === "BOOKMARK") return;
    if (type === "DELETED") this.objects?.delete(keyOf(object));
    else this.objects?.set(keyOf(object), object);
    this.batch ??= setTimeout(() => this.publish(), BATCH_MILLIS);
  }

  private publish() {
    clearTimeout(this.batch);
    this.batch = undefined;
    const sorted = this.objects && [...this.objects].sort(([a], [b]) => (a < b ? -1 : 1));
    this.snapshot = { items: sorted?.map(([, object]) => object), error: this.error };
    this.listeners.forEach((listener) => listener());
  }
}
