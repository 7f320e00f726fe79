// Takes the pictures in docs/images from a cluster of three servers. With a directory as its argument, it writes pictures
// of all pages there instead, also at the width of a phone.
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { setTimeout } from "node:timers/promises";
import { Agent, REPOSITORY } from "./support/agent.js";
import { launchBrowser, newProfile, see } from "./support/browser.js";
import { addShop, range } from "./support/data.js";

const MAIN_PAGES = [
  ...["overview", "activity", "services", "instance", "connections"],
  ...["keys", "editor", "history"],
  ...["servers", "agents", "metrics", "latency", "policy"],
];
const SPREAD_MILLIS = 50 * 60_000;
const TRAFFIC_SECONDS = 130;

const reviewDirectory = process.argv[2];
const data = await mkdtemp(`${tmpdir()}/screenshots-`);
const servers = [];
for (const name of ["server-1", "server-2", "server-3"]) {
  const flags = [
    "-server",
    "-ui",
    "-bootstrap-expect=3",
    "-bind=127.0.0.1",
    `-node=${name}`,
    `-data-dir=${data}/${name}`,
  ];
  servers.push(
    await new Agent().start([
      ...flags,
      "-hcl=kv_history { enabled = true }",
      ...servers.map((other) => `-retry-join=${other.lanAddress}`),
      "-retry-interval=1s",
    ]),
  );
}
await Promise.all(servers.map((server) => server.ready()));
const leaderName = (await servers[0].json("operator/raft/configuration")).Servers.find((peer) => peer.Leader).Node;
const leader = servers[leaderName.at(-1) - 1];

let pages;
for (const second of range(TRAFFIC_SECONDS)) {
  const requests = range(Math.round(6 + 4 * Math.sin(second / 12))).map((at) =>
    at % 3 === 0 ? leader.put("kv/traffic", `${second}`) : leader.value("traffic"),
  );
  await Promise.all([...requests, setTimeout(1000)]);
  if (second === TRAFFIC_SECONDS / 2) pages = await addShop(leader);
}

const browser = await launchBrowser();
const page = await (await newProfile(browser, leader.url)).newPage();
page.on("console", (message) => console.error(message.text(), message.location().url));
const { Rows } = await leader.json("activity");
const changeTimes = [...new Set(Rows.filter(({ Kind }) => Kind === "check").map(({ Time }) => Date.parse(Time)))];
await page.route(/v1\/(activity|kv-history\/|internal\/ui\/(folder-)?health)\?/, spreadOverAnHour);
const variants = [
  ["light", "light", 1280],
  ["dark", "dark", 1280],
  ...(reviewDirectory ? [["phone", "light", 375]] : []),
];
for (const [name, route, text] of pages.filter(([name]) => reviewDirectory || MAIN_PAGES.includes(name))) {
  await page.goto(`#/dc1/${route}`);
  await see(page, text);
  for (const [variant, colorScheme, width] of variants) {
    await page.emulateMedia({ colorScheme });
    await page.setViewportSize({ width, height: 800 });
    await page.evaluate(() => new Promise(requestAnimationFrame));
    await page.screenshot({ path: `${reviewDirectory ?? `${REPOSITORY}docs/images`}/${name}-${variant}.png` });
  }
}
await browser.close();
servers.forEach((server) => server.stop());
await rm(data, { recursive: true, maxRetries: 5 });

/** Moves the times of the example's changes, which all happen within seconds, apart, so that the timeline shows them. */
async function spreadOverAnHour(route) {
  if (/index=[1-9]/.test(route.request().url())) return; // a blocking query stays open
  const response = await route.fetch();
  const moved = (time) => {
    const later = changeTimes.filter((it) => it >= Date.parse(time)).length;
    return new Date(Date.now() - (later / (changeTimes.length + 1)) * SPREAD_MILLIS - 60_000).toISOString();
  };
  // The example changes its keys last. In the picture, that precedes the failures.
  let minutes = 11;
  const earlier = () => new Date(Date.now() - (minutes += 3) * 60_000).toISOString();
  const isHistory = route.request().url().includes("kv-history");
  const body = (await response.text()).replace(/(?<="(?:Time|Since)": ?")[^"]+/g, isHistory ? earlier : moved);
  await route.fulfill({ response, body: body.replace(/(?<="CompleteSince": ?")\d{4}/, "2000") });
}
