import { html } from "lit";

const CIRCLE = "M12 3a9 9 0 1 0 0 18 9 9 0 0 0 0-18";

const PATHS = {
  passing: `${CIRCLE}M8 12.5l3 3 5-6`,
  warning: "M12 3 2 20h20zM12 10v4M12 17h0",
  critical: "M8 3h8l5 5v8l-5 5H8l-5-5V8zM9 9l6 6M15 9l-6 6",
  degraded: "M12 2l10 10-10 10L2 12zM12 8v5M12 16h0",
  maintenance: `${CIRCLE}M10 9v6M14 9v6`,
  overview: "M2 12h5l3-8 4 16 3-8h5",
  activity: "M3 6h9M16 6h5M3 12h3M10 12h11M3 18h12M19 18h2",
  change: "M12 5l7 7-7 7-7-7z",
  services: "M12 3 4 7v10l8 4 8-4V7zM4 7l8 4 8-4M12 11v10",
  nodes: "M4 4h16v6H4zM4 14h16v6H4zM8 7h0M8 17h0",
  folder: "M3 5h6l2 3h10v11H3z",
  file: "M6 3h8l4 4v14H6zM9 12h6M9 16h6",
  servers: "M9 3h6v6H9zM3 15h6v6H3zM15 15h6v6h-6zM12 9v3M6 15v-3h12v3",
  agents: "M12 3h0M4 9h0M20 9h0M7 20h0M17 20h0M12 3l8 6-3 11H7L4 9zM4 9l13 11M20 9 7 20",
  menu: "M4 6h16M4 12h16M4 18h16",
  metrics: "M4 4v16h16M8 15l4-5 3 3 5-6",
  load: "M4 6h16M4 12h10M4 18h5",
  latency: `${CIRCLE}M12 7v5l3 2`,
  snapshots: "M3 4h18v5H3zM5 9v11h14V9M10 13h4",
  key: "M8 12a4 4 0 1 0 0 8 4 4 0 0 0 0-8M11 13l9-9M16 8l3 3",
  intentions: "M4 8h15M15 4l4 4-4 4M20 16H5M9 12l-4 4 4 4",
  certificates: "M12 3a6 6 0 1 0 0 12 6 6 0 0 0 0-12M8 14l-1 7 5-2 5 2-1-7",
  shield: "M12 3 4 6c0 8 3 12 8 15 5-3 8-7 8-15z",
  person: "M12 4a4 4 0 1 0 0 8 4 4 0 0 0 0-8M4 21c1-7 15-7 16 0",
  login: "M14 4h6v16h-6M3 12h11M10 8l4 4-4 4",
  lock: "M5 11h14v10H5zM8 11V7a4 4 0 0 1 8 0v4",
  search: "M11 4a7 7 0 1 0 0 14 7 7 0 0 0 0-14M16 16l5 5",
  copy: "M9 9h11v11H9zM5 15H4V4h11v1",
};

/** @typedef {keyof typeof PATHS} IconName */

/** @param {IconName} name */
export const icon = (name) =>
  html`<svg class="icon" viewBox="0 0 24 24" aria-hidden="true"><path d=${PATHS[name]} /></svg>`;
