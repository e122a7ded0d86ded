// SPDX-License-Identifier: MIT
// The canvas of a chart. This is the only file that knows uPlot.
import { useLayoutEffect, useRef } from 'preact/hooks';
import uPlot from 'uplot';
import { lang, number } from '../i18n.js';
import { colour } from '../marks.jsx';
/** @import { Graph, Line } from './types' */

const HEIGHT = 240;
const STATES_PX = 7; // the bar of the states above the plot, with a gap
const LANES_MAX_PX = 60;
const DAY_S = 86400;

/** A canvas cannot refer to the variables of the theme. @param {string} name */
const token = (name) => () => getComputedStyle(document.documentElement).getPropertyValue(`--${name}`);
/** @param {string} at */
const seconds = (at) => Date.parse(at) / 1000;

/** Midnight is labelled with the date. @param {uPlot} _ @param {number[]} ticks */
function timeLabels(_, ticks) {
  const locale = lang.peek() === 'ja' ? 'ja-JP' : 'en-GB';
  const date = new Intl.DateTimeFormat(locale, { month: 'short', day: 'numeric' }),
    time = new Intl.DateTimeFormat(locale, { timeStyle: 'short' });
  const days = ticks[1] - ticks[0] > DAY_S / 2;
  return ticks.map((s) => new Date(s * 1000)).map((at) => (days || at.getHours() + at.getMinutes() === 0 ? date : time).format(at));
}

/** Shades the times in which the monitor was not up. Each is wide enough to be seen. @param {uPlot} u @param {Graph} graph */
function drawStates(u, graph) {
  const { ctx, bbox } = u;
  ctx.save();
  for (const band of graph.states) {
    const left = u.valToPos(seconds(band.from), 'x', true),
      width = Math.max(2 * devicePixelRatio, u.valToPos(seconds(band.to), 'x', true) - left);
    ctx.fillStyle = token(band.state === 'paused' ? 'faint' : colour(band.state))();
    ctx.globalAlpha = 0.16;
    ctx.fillRect(left, bbox.top, width, bbox.height);
    ctx.globalAlpha = 1;
    ctx.fillRect(left, bbox.top - 5 * devicePixelRatio, width, 5 * devicePixelRatio);
  }
  ctx.restore();
}

/** @param {uPlot} u @param {Graph} graph */
function drawThresholds(u, graph) {
  const { ctx, bbox } = u;
  ctx.save();
  ctx.lineWidth = devicePixelRatio;
  ctx.setLineDash([3 * devicePixelRatio, 3 * devicePixelRatio]);
  for (const [name, us] of Object.entries({ degraded: graph.warning_us, down: graph.critical_us })) {
    const y = Math.round(u.valToPos((us ?? 0) / 1000, 'y', true)) + 0.5;
    if (!us || y < bbox.top) continue;
    ctx.strokeStyle = token(name)();
    ctx.beginPath();
    ctx.moveTo(bbox.left, y);
    ctx.lineTo(bbox.left + bbox.width, y);
    ctx.stroke();
  }
  ctx.restore();
}

/** Each region with failed checks has a lane of red crosses above the plot, which begins with its colour. @param {uPlot} u @param {Line[]} failing @param {number} lane in px */
function drawFailures(u, failing, lane) {
  const { ctx, bbox } = u,
    arm = (lane / 2 - 1) * devicePixelRatio;
  ctx.save();
  ctx.lineWidth = 1.5 * devicePixelRatio;
  ctx.strokeStyle = token('down')();
  for (const [row, line] of failing.entries()) {
    const y = bbox.top - (STATES_PX + (failing.length - row - 0.5) * lane) * devicePixelRatio;
    ctx.fillStyle = token(`series-${line.colour}`)();
    ctx.fillRect(bbox.left - 22 * devicePixelRatio, y - 1.5 * devicePixelRatio, 12 * devicePixelRatio, 3 * devicePixelRatio);
    ctx.beginPath();
    for (const [step, n] of line.failed?.entries() ?? []) {
      const x = u.valToPos(u.data[0][step], 'x', true);
      if (!n || x < bbox.left) continue;
      for (const side of [arm, -arm]) {
        ctx.moveTo(x - arm, y - side);
        ctx.lineTo(x + arm, y + side);
      }
    }
    ctx.stroke();
  }
  ctx.restore();
}

/** Each series on top of those before it, the highest first, so that the lower ones are painted over it. @param {Line[]} lines */
function stack(lines) {
  /** @type {Line[]} */
  const out = [];
  for (const line of lines) {
    const below = out[0]?.values ?? [];
    out.unshift({ ...line, values: line.values.map((v, i) => (v === null ? (below[i] ?? null) : v + (below[i] ?? 0))) });
  }
  return out;
}

/** The indexes of the values without neighbours, which a line would not show. @param {(number | null)[]} values */
const isolated = (values) => values.flatMap((v, i) => (v !== null && (values[i - 1] ?? values[i + 1] ?? null) === null ? [i] : []));

/**
 * @typedef {object} PlotProps
 * @property {Graph} graph
 * @property {Line[]} lines
 * @property {boolean} stacked
 * @property {string} label
 * @property {(step: number | null) => void} point The pointer is over another step, or has left.
 * @property {(from: number, to: number) => void} zoom A period was selected, in milliseconds.
 */

/** @param {HTMLElement} parent @param {{ current: PlotProps }} props */
function create(parent, props) {
  const { graph, stacked } = props.current,
    lines = stacked ? stack(props.current.lines) : props.current.lines;
  const failing = lines.filter((line) => line.failed),
    lane = Math.max(4, Math.min(10, LANES_MAX_PX / failing.length));
  const [from, to] = [seconds(graph.from), seconds(graph.to)];
  // A value is drawn in the middle of the part of its step that is within the period.
  const times = (lines[0]?.values ?? [null]).map((_, i) => {
    const begin = seconds(graph.first_step) + i * graph.step_s;
    return (Math.max(begin, from) + Math.min(begin + graph.step_s, to)) / 2;
  });
  /** A threshold far above the values would flatten them; the legend has it in any case. @param {number} highest */
  const top = (highest) =>
    1.1 * Math.max(highest, ...[graph.warning_us, graph.critical_us].map((us) => (us ?? 0) / 1000).filter((ms) => ms < 5 * highest));
  const axis = { stroke: token('faint'), font: `12px ${token('body')()}`, ticks: { show: false } };
  /** @type {uPlot.Options} */
  const options = {
    width: parent.clientWidth,
    height: HEIGHT,
    padding: [10 + failing.length * lane, 18, 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { setScale: false, dist: 8 } },
    scales: { x: { range: [from, to] }, y: { range: (_, __, highest) => [0, top(highest || 100)] } },
    axes: [
      { ...axis, size: 28, space: (_u, _axis, _min, _max, width) => tickSpace(graph, width), grid: { show: false }, values: timeLabels },
      { ...axis, size: 68, grid: { stroke: token('line'), width: 1 }, values: (_, ticks) => ticks.map((ms) => `${number(ms)} ms`) },
    ],
    series: [
      {},
      ...lines.map((line) => {
        const paint = token(`series-${line.colour}`),
          points = { show: false, filter: isolated(line.values), size: 5, fill: paint };
        return { stroke: paint, fill: stacked ? paint : undefined, width: stacked ? 1 : 1.5, points };
      }),
    ],
    hooks: {
      draw: [
        (u) => drawStates(u, graph),
        (u) => drawThresholds(u, graph),
        (u) => drawFailures(u, failing, lane),
        () => {
          parent.dataset.drawn = `${graph.from}/${graph.to}`;
        },
      ],
      setCursor: [(u) => props.current.point(u.cursor.idx ?? null)],
      setSelect: [
        (u) => {
          const { left, width } = u.select;
          if (width > 0) props.current.zoom(1000 * u.posToVal(left, 'x'), 1000 * u.posToVal(left + width, 'x'));
        },
      ],
    },
  };
  return new uPlot(options, [times, ...lines.map((line) => line.values)], parent);
}

/** @param {PlotProps} props */
export function Plot(props) {
  const element = useRef(/** @type {HTMLDivElement | null} */ (null)),
    latest = useRef(props);
  latest.current = props;
  useLayoutEffect(() => {
    const parent = /** @type {HTMLDivElement} */ (element.current),
      plot = create(parent, latest);
    const size = new ResizeObserver(() => parent.clientWidth === plot.width || plot.setSize({ width: parent.clientWidth, height: HEIGHT })),
      theme = new MutationObserver(() => plot.redraw(false));
    size.observe(parent);
    theme.observe(document.documentElement, { attributeFilter: ['data-theme'] });
    return () => {
      size.disconnect();
      theme.disconnect();
      plot.destroy();
    };
  }, [props.lines]);
  return <div ref={element} class="plot" role="img" aria-label={props.label} />;
}

/** The least distance between the labels of the time axis, which have no seconds. @param {Graph} graph @param {number} width */
function tickSpace(graph, width) {
  return Math.max(72, (width * 59000) / (Date.parse(graph.to) - Date.parse(graph.from)));
}
