import { useState } from "preact/hooks";
import { paths } from "../api/client";
import { useQuery } from "../api/hooks";
import type { ControlState } from "../api/types";

const POLL_MILLIS = 5000;

const CAUSES = {
  Requested: "an administrator has asked for it",
  Restored: "it was restored from a backup or snapshot",
  Overtaken: "a member knows a later state",
};

/** The notice of a pause. It polls, because the views need the browser's few connections for their watches. */
export function PauseBanner() {
  const [url, setUrl] = useState(paths.controlStates);
  const { data, error } = useQuery<{ items: ControlState[] }>(url, "", POLL_MILLIS);
  // A viewer without access would otherwise fill the audit log.
  if (error && !error.isTransient) setUrl("");
  const state = data?.items[0];
  const cause = state?.status?.stale?.cause ?? (state?.spec?.paused && "Requested");
  if (!cause) return null;
  return (
    <p class="problem warn" role="status">
      The control cluster is paused, because {CAUSES[cause]}. Edits and automatic failovers wait. See{" "}
      <code>portolan resume --dry-run</code>.
    </p>
  );
}
