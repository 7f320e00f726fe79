// Calculations with network coordinates. Their unit is seconds.

/** @typedef {{ Vec: number[], Height: number, Adjustment: number }} Coordinate */

/** @type {(a: number[], b: number[]) => number} */
const dot = (a, b) => a.reduce((sum, value, at) => sum + value * b[at], 0);

/** @type {(a: number[], b: number[], factor?: number) => number[]} */
const minus = (a, b, factor = 1) => a.map((value, at) => value - factor * b[at]);

/**
 * The estimated round-trip time, as `consul rtt` computes it.
 * @param {Coordinate} a
 * @param {Coordinate} b
 */
export function roundTripMillis(a, b) {
  const distance = Math.hypot(...minus(a.Vec, b.Vec)) + a.Height + b.Height;
  const adjusted = distance + a.Adjustment + b.Adjustment;
  return 1000 * (adjusted > 0 ? adjusted : distance);
}

/**
 * Projects vectors onto the plane through their centre in which they reach furthest.
 * @param {number[][]} vectors at least one
 */
export function project(vectors) {
  const centre = vectors[0].map((_, at) => vectors.reduce((sum, vector) => sum + vector[at], 0) / vectors.length);
  const centred = vectors.map((vector) => minus(vector, centre));
  const xAxis = longestDirection(centred);
  const rest = centred.map((vector) => minus(vector, xAxis, dot(vector, xAxis)));
  const yAxis = longestDirection(rest);
  return centred.map((vector, at) => ({ x: dot(vector, xAxis), y: dot(rest[at], yAxis) }));
}

/** @param {number[][]} vectors */
function longestDirection(vectors) {
  const longest = vectors.reduce((a, b) => (dot(a, a) >= dot(b, b) ? a : b));
  const length = Math.hypot(...longest) || 1;
  return longest.map((value) => value / length);
}
