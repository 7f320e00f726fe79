import { LitElement, html } from "lit";
import uPlot from "uplot";

/** @typedef {{ Times: number[], Series: Record<string, (number | null)[]> }} History */
/** @typedef {{ title: string, format: (value: number) => string, series: Record<string, string> }} Chart */

const HEIGHT_PIXELS = 160;
const MIN_SPAN_SECONDS = 120;

/** The agent records a value every ten seconds. After a longer time, it was paused or its clock was set. */
const GAP_SECONDS = 25;

/** Solid, dashed and dotted, so that colour is not the only difference. */
const DASHES = [[], [6, 4], [2, 3]];

const darkScheme = matchMedia("(prefers-color-scheme: dark)");

/**
 * Adds an empty value wherever the agent recorded nothing, so that no line crosses that time.
 * @param {History} history
 * @param {string[]} names of series
 * @returns {[number[], ...(number | null)[][]]}
 */
function withGaps({ Times, Series }, names) {
  /** @param {number} at */
  const isBeforeGap = (at) => Times[at + 1] - Times[at] > GAP_SECONDS;
  return [
    Times.flatMap((time, at) => (isBeforeGap(at) ? [time, time + 1] : [time])),
    ...names.map((name) => Series[name].flatMap((value, at) => (isBeforeGap(at) ? [value, null] : [value]))),
  ];
}

/**
 * The positions of values between two gaps, which a line cannot show.
 * @param {ArrayLike<number | null | undefined>} values
 */
const isolated = (values) =>
  Array.from(values, (_, at) => at).filter(
    (at) => values[at] != null && values[at - 1] == null && values[at + 1] == null,
  );

/** A line chart. Its legend has the latest values, or those under the pointer, as text. */
class TimeChart extends LitElement {
  static properties = { chart: {}, history: {} };

  /** @type {uPlot | undefined} */
  #plot;
  #resizes = new ResizeObserver(([{ contentRect }]) =>
    this.#plot?.setSize({ width: contentRect.width, height: HEIGHT_PIXELS }),
  );
  #redraw = () => this.#plot?.redraw();

  constructor() {
    super();
    /** @type {Chart} */
    this.chart = { title: "", format: String, series: {} };
    /** @type {History} */
    this.history = { Times: [], Series: {} };
  }

  createRenderRoot() {
    return this;
  }

  firstUpdated() {
    this.#plot = new uPlot(this.#options(), this.#data(), /** @type {HTMLElement} */ (this.querySelector(".plot")));
    this.#resizes.observe(this);
    darkScheme.addEventListener("change", this.#redraw);
  }

  /** @param {Map<string, unknown>} changed */
  updated(changed) {
    if (changed.has("history")) this.#plot?.setData(this.#data());
  }

  disconnectedCallback() {
    super.disconnectedCallback();
    darkScheme.removeEventListener("change", this.#redraw);
    this.#resizes.disconnect();
    this.#plot?.destroy();
  }

  render() {
    const { title, format, series } = this.chart;
    const [, ...lines] = this.#data();
    const legend = Object.values(series).map((label, at) => {
      const value = lines[at].at(this.#plot?.cursor.idx ?? -1);
      return html`<li>${label} <strong>${typeof value === "number" ? format(value) : "–"}</strong></li>`;
    });
    const values = lines.flat().filter((value) => value !== null);
    const summary = values.length > 0 ? `the highest value is ${format(Math.max(...values))}` : "no values";
    return html`
      <h2>${title}</h2>
      <div class="plot" role="img" aria-label="${title}: ${summary}" ?data-empty=${values.length === 0}></div>
      <ul class="legend row">
        ${legend}
      </ul>
    `;
  }

  #data() {
    return withGaps(this.history, Object.keys(this.chart.series));
  }

  /** @returns {uPlot.Options} */
  #options() {
    /** @param {string} name */
    const colour = (name) => () => getComputedStyle(this).getPropertyValue(name);
    const font = `12px ${getComputedStyle(this).fontFamily}`;
    const axis = {
      font,
      stroke: colour("--muted"),
      ticks: { show: false },
      grid: { stroke: colour("--line"), width: 1 },
    };
    /** @type {uPlot.Series[]} */
    const lines = Object.keys(this.chart.series).map((_, at) => ({
      stroke: colour(`--series-${at + 1}`),
      dash: DASHES[at],
      width: 2,
      points: {
        show: false,
        size: 5,
        fill: colour(`--series-${at + 1}`),
        filter: (plot, line) => isolated(plot.data[line]),
      },
    }));
    return {
      width: 300,
      height: HEIGHT_PIXELS,
      legend: { show: false },
      cursor: { y: false, drag: { x: false } },
      scales: {
        x: { range: () => this.#timeRange() },
        y: { range: (_, __, max) => [0, max * 1.1 || 1] },
      },
      axes: [
        { ...axis, size: 26, space: 70, incrs: [60, 120, 300, 600, 1200, 1800, 3600], values: "{HH}:{mm}" },
        { ...axis, size: 64, values: (_, ticks) => ticks.map((tick) => this.chart.format(tick)) },
      ],
      series: [{}, ...lines],
      hooks: { setCursor: [() => this.requestUpdate()] },
    };
  }

  /** @returns {[number, number]} */
  #timeRange() {
    const { Times } = this.history;
    const end = Times[Times.length - 1];
    return [Math.min(Times[0], end - MIN_SPAN_SECONDS), end];
  }
}
customElements.define("time-chart", TimeChart);
