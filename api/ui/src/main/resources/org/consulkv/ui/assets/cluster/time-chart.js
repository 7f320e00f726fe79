import { LitElement, html } from "lit";
import uPlot from "uplot";

/** @typedef {{ Times: number[], Series: Record<string, (number | null)[]> }} History */
/** @typedef {{ title: string, format: (value: number) => string, series: Record<string, string> }} Chart */

const HEIGHT_PIXELS = 160;
const MIN_SPAN_SECONDS = 120;

/** Solid, dashed and dotted, so that colour is not the only difference. */
const DASHES = [[], [6, 4], [2, 3]];

const darkScheme = matchMedia("(prefers-color-scheme: dark)");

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
    const legend = Object.entries(series).map(([name, label]) => {
      const value = this.history.Series[name].at(this.#plot?.cursor.idx ?? -1);
      return html`<li>${label} <strong>${typeof value === "number" ? format(value) : "–"}</strong></li>`;
    });
    const peak = Math.max(0, ...Object.keys(series).flatMap((name) => this.history.Series[name].map(Number)));
    return html`
      <h2>${title}</h2>
      <div class="plot" role="img" aria-label="${title}: the highest value is ${format(peak)}"></div>
      <ul class="legend row">
        ${legend}
      </ul>
    `;
  }

  /** @returns {uPlot.AlignedData} */
  #data() {
    return [this.history.Times, ...Object.keys(this.chart.series).map((name) => this.history.Series[name])];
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
    const lines = Object.keys(this.chart.series).map((_, at) => ({
      stroke: colour(`--series-${at + 1}`),
      dash: DASHES[at],
      width: 2,
      spanGaps: true,
      points: { size: 3 },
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
