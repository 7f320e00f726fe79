// Numbers and times as text.

export const MINUTE_MILLIS = 60_000;
export const HOUR_MILLIS = 60 * MINUTE_MILLIS;
export const DAY_MILLIS = 24 * HOUR_MILLIS;

/** @param {number} value */
export const number = (value) => String(value).replace(/\B(?=(\d{3})+$)/g, ",");

/** @param {number} value */
export const rounded = (value) => (value >= 100 ? number(Math.round(value)) : String(Number(value.toPrecision(3))));

/**
 * @param {number} amount
 * @param {string} noun
 */
export const count = (amount, noun) => `${number(amount)} ${noun}${amount === 1 ? "" : "s"}`;

/** @param {number} size */
export function bytes(size) {
  const power = Math.min(3, Math.floor(Math.log10(Math.max(size, 1)) / 3));
  return `${rounded(size / 1000 ** power)} ${["B", "kB", "MB", "GB"][power]}`;
}

/**
 * The one format of a point in time, in the browser's zone: 2027-01-02 09:41:17 UTC+01:00
 * @param {string | number} time RFC 3339, or milliseconds since 1970
 */
export function dateTime(time) {
  const date = new Date(time);
  const ahead = -date.getTimezoneOffset() * MINUTE_MILLIS;
  const zone = ahead === 0 ? "" : (ahead > 0 ? "+" : "-") + new Date(Math.abs(ahead)).toISOString().slice(11, 16);
  return `${new Date(date.getTime() + ahead).toJSON()?.slice(0, 19).replace("T", " ")} UTC${zone}`;
}

/**
 * The hours and minutes of that format, for an axis.
 * @param {number} millis
 */
export const clock = (millis) => dateTime(millis).slice(11, 16);

/** @param {number} millis */
export const timeOfDay = (millis) => dateTime(millis).slice(11, 19);

/** @param {string} time in the past, RFC 3339 */
export const age = (time) => duration(Date.now() - Date.parse(time));

/** @param {number} millis */
export function duration(millis) {
  const seconds = Math.max(0, Math.floor(millis / 1000));
  const minutes = Math.floor(seconds / 60);
  const hours = Math.floor(minutes / 60);
  if (minutes === 0) return `${seconds} s`;
  if (hours === 0) return `${minutes} min`;
  return hours < 48 ? `${hours} h ${minutes % 60} min` : `${Math.floor(hours / 24)} days`;
}

/**
 * The length of an event, which is more precise than an age.
 * @param {number} millis
 */
export function span(millis) {
  if (millis < 1000) return `${Math.round(millis)} ms`;
  const hasSeconds = millis >= MINUTE_MILLIS && millis < 10 * MINUTE_MILLIS;
  return hasSeconds ? `${duration(millis)} ${duration(millis % MINUTE_MILLIS)}` : duration(millis);
}

/** @type {Record<string, number>} */
const UNIT_MILLIS = { h: HOUR_MILLIS, m: MINUTE_MILLIS, s: 1000, ms: 1 };

/** @param {string} text a duration of the API such as 1m30.5s; units below a millisecond count as 0 */
export const durationMillis = (text) =>
  [...text.matchAll(/([\d.]+)(ms|[hms])/g)].reduce(
    (sum, [, amount, unit]) => sum + Number(amount) * UNIT_MILLIS[unit],
    0,
  );

/** @param {string} text a duration of the API such as 1h0m0s, which becomes 1h */
export const shortDuration = (text) => text.replace(/(?<=[hm])0[ms](?!s)/g, "");

/**
 * Whether one of the texts contains the search text, without regard to case.
 * @param {string} search
 * @param {(string | undefined)[]} texts
 */
export const matches = (search, texts) =>
  !search || texts.some((text) => text?.toLowerCase().includes(search.toLowerCase()));
