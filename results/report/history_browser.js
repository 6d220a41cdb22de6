// Draws the history in report.html as a timeline with one lane per process.
"use strict";

/**
 * Positions are nanoseconds, or line numbers if the history has no usable times.
 * @typedef {object} Operation
 * @property {number} id
 * @property {number} index
 * @property {number} start
 * @property {number} end The end of the history if it never returned.
 * @property {boolean} returned
 * @property {boolean} afterGap Operations before it are not in the page.
 * @property {string} process
 * @property {string} key
 * @property {string} node
 * @property {string} outcome Such as "ok" or "info (timeout)".
 * @property {string} text
 *
 * @typedef {object} BrowserData
 * @property {boolean} timed
 * @property {string[]} names
 * @property {{label: string, ids: number[]}[]} anomalies
 * @property {{style: string, label: string, start: number, end: number}[]} faults
 * @property {(number | string)[]} operations
 *
 * @typedef {{label: string, operations: Operation[]}} Lane
 * @typedef {"key" | "process" | "node"} Field
 */

const LABEL_WIDTH = 64;
const AXIS_HEIGHT = 38;
const LANE_HEIGHT = 20;
const OWN_LANES_MAX = 40;
/** @type {Field[]} */
const FIELDS = ["key", "process", "node"];

/**
 * @param {BrowserData} data
 * @returns {Operation[]} In order of invocation.
 */
function readOperations(data) {
  const operations = [];
  let [id, index, start, last] = [-1, 0, 0, 0];
  for (let at = 0; at < data.operations.length; at += 9) {
    const [ids, indexes, wait, duration, process, key, node, outcome] =
      data.operations.slice(at, at + 8).map(Number);
    [id, index, start] = [id + ids, index + indexes, start + wait];
    last = Math.max(last, start + Math.max(duration, 1));
    operations.push({
      id, index, start, end: start + duration, returned: duration >= 0, afterGap: ids > 1,
      process: `p${process}`, key: data.names[key], node: data.names[node],
      outcome: data.names[outcome], text: String(data.operations[at + 8]),
    });
  }
  for (const operation of operations) if (!operation.returned) operation.end = last;
  return operations;
}

/** @type {(a: string, b: string) => number} */
const naturalOrder = new Intl.Collator("en", { numeric: true }).compare;

/**
 * A client takes a new process number after each timeout. If there are many, processes that never
 * overlap share a lane.
 * @param {Operation[]} operations
 * @returns {Lane[]}
 */
function lanesOf(operations) {
  /** @type {Map<string, Operation[]>} */
  const byProcess = new Map();
  for (const operation of operations) {
    const known = byProcess.get(operation.process);
    if (known) known.push(operation);
    else byProcess.set(operation.process, [operation]);
  }
  /** @type {Lane[]} */
  const lanes = [];
  for (const [label, own] of byProcess) {
    const free = byProcess.size > OWN_LANES_MAX &&
      lanes.find((lane) => lane.operations[lane.operations.length - 1].end < own[0].start);
    if (!free) {
      lanes.push({ label, operations: own });
      continue;
    }
    for (const operation of own) free.operations.push(operation);
    if (!free.label.endsWith("+")) free.label += "+";
  }
  return lanes.sort((a, b) => naturalOrder(a.label, b.label));
}

class HistoryBrowser {
  /**
   * @param {HTMLElement} root
   * @param {BrowserData} data
   */
  constructor(root, data) {
    this.root = root;
    this.data = data;
    this.all = readOperations(data);
    this.svg = /** @type {SVGSVGElement} */ (root.querySelector("svg"));
    this.tip = /** @type {HTMLElement} */ (root.querySelector(".tip"));
    this.anomalous = new Set(data.anomalies.flatMap((anomaly) => anomaly.ids));
    /** @type {Operation[]} */
    this.matching = [];
    /** @type {Lane[]} */
    this.lanes = [];
    this.from = 0;
    this.to = 1;
    root.hidden = false;
    this.connectControls();
    this.connectPointer();
    this.filter();
    this.fit(this.all);
  }

  /**
   * @param {string} name
   * @returns {HTMLSelectElement}
   */
  control(name) {
    return /** @type {HTMLSelectElement} */ (this.root.querySelector(`[name=${name}]`));
  }

  /**
   * The first label stands for no choice.
   * @param {string} name
   * @param {string[]} labels
   * @param {() => void} onChange
   */
  fillSelect(name, labels, onChange) {
    const select = this.control(name);
    for (const label of labels) select.append(new Option(label, label));
    if (select.parentElement) select.parentElement.hidden = labels.length < 2;
    select.onchange = onChange;
  }

  connectControls() {
    for (const field of FIELDS) {
      const names = new Set(this.all.map((operation) => operation[field]));
      names.delete("");
      this.fillSelect(field, ["all", ...[...names].sort(naturalOrder)], () => {
        this.filter();
        if (this.visible().length > 0) this.draw();
        else this.fit(this.matching);
      });
    }
    const labels = this.data.anomalies.map((anomaly) => anomaly.label);
    this.fillSelect("anomaly", ["jump to…", ...labels], () => this.jump());
    this.control("in").onclick = () => this.zoom(0.5, 0.5);
    this.control("out").onclick = () => this.zoom(2, 0.5);
    this.control("all").onclick = () => {
      for (const name of [...FIELDS, "anomaly"]) this.control(name).selectedIndex = 0;
      this.filter();
      this.fit(this.all);
    };
    window.addEventListener("resize", () => this.draw());
  }

  connectPointer() {
    this.svg.addEventListener("wheel", (event) => {
      if (!event.ctrlKey && !event.metaKey) return;
      event.preventDefault();
      this.zoom(event.deltaY < 0 ? 0.7 : 1 / 0.7, this.shareAt(event));
    }, { passive: false });
    this.svg.ondblclick = (event) => this.zoom(0.25, this.shareAt(event));
    let dragged = 0;
    this.svg.onpointerdown = (event) => {
      dragged = this.shareAt(event);
      this.describe(event);
    };
    this.svg.onpointermove = (event) => {
      if (event.buttons === 1) this.pan(dragged - this.shareAt(event));
      dragged = this.shareAt(event);
      this.describe(event);
    };
    this.svg.onpointerleave = () => (this.tip.hidden = true);
    this.svg.onkeydown = (event) => {
      if (event.key === "+" || event.key === "-") this.zoom(event.key === "+" ? 0.5 : 2, 0.5);
      if (event.key === "ArrowLeft") this.pan(-0.2);
      if (event.key === "ArrowRight") this.pan(0.2);
    };
  }

  filter() {
    const chosen = FIELDS.filter((field) => this.control(field).selectedIndex > 0)
      .map((field) => ({ field, value: this.control(field).value }));
    this.matching = this.all.filter((op) => chosen.every((each) => op[each.field] === each.value));
    this.lanes = lanesOf(this.matching);
  }

  jump() {
    const anomaly = this.data.anomalies[this.control("anomaly").selectedIndex - 1];
    const witness = anomaly ? this.all.filter((op) => anomaly.ids.includes(op.id)) : [];
    if (witness.length === 0) return;
    for (const field of FIELDS) this.control(field).selectedIndex = 0;
    const key = witness[0].key;
    if (key && witness.every((operation) => operation.key === key)) {
      const select = this.control("key");
      select.selectedIndex = Array.from(select.options, (option) => option.value).lastIndexOf(key);
    }
    this.filter();
    this.fit(witness, 0.25);
    const lane = this.lanes.findIndex((each) => each.operations.includes(witness[0]));
    if (this.svg.parentElement) this.svg.parentElement.scrollTop = (lane - 3) * LANE_HEIGHT;
  }

  /**
   * @param {Operation[]} operations
   * @param {number} margin On each side, as a share of their span.
   */
  fit(operations, margin = 0.01) {
    if (operations.length > 0) {
      const ends = operations.map((op) => (op.returned ? op.end : op.start));
      const end = ends.reduce((a, b) => Math.max(a, b));
      const span = Math.max(end - operations[0].start, 4);
      this.from = operations[0].start - margin * span;
      this.to = operations[0].start + (1 + margin) * span;
    }
    this.draw();
  }

  /**
   * @param {number} factor Of the span that is shown.
   * @param {number} share Of the width: the point that stays in place.
   */
  zoom(factor, share) {
    const before = this.to - this.from;
    const whole = this.all.reduce((last, operation) => Math.max(last, operation.end), 4);
    const span = Math.min(Math.max(before * factor, 2), 2 * whole);
    this.from += share * (before - span);
    this.to = this.from + span;
    this.draw();
  }

  /** @param {number} share Of the width. */
  pan(share) {
    const shift = share * (this.to - this.from);
    this.from += shift;
    this.to += shift;
    this.draw();
  }

  /** @returns {number} */
  width() {
    return Math.max(this.svg.getBoundingClientRect().width - LABEL_WIDTH, 1);
  }

  /**
   * @param {MouseEvent} event
   * @returns {number}
   */
  shareAt(event) {
    return (event.clientX - this.svg.getBoundingClientRect().left - LABEL_WIDTH) / this.width();
  }

  /**
   * @param {Operation[]} operations
   * @returns {Operation[]}
   */
  visible(operations = this.matching) {
    return operations.filter((op) => op.end >= this.from && op.start <= this.to);
  }

  /**
   * @param {number} position
   * @param {number} step The precision that matters.
   * @returns {string}
   */
  positionText(position, step) {
    if (!this.data.timed) return `event ${Math.round(position)}`;
    const decimals = Math.min(Math.max(9 - Math.floor(Math.log10(step)), 0), 9);
    return `${(position / 1e9).toFixed(decimals)} s`;
  }

  /** @param {PointerEvent} event */
  describe(event) {
    const y = event.clientY - this.svg.getBoundingClientRect().top - AXIS_HEIGHT;
    const lane = this.lanes[Math.floor(y / LANE_HEIGHT)];
    const at = this.from + this.shareAt(event) * (this.to - this.from);
    let nearest = 3 * (this.to - this.from) / this.width();
    let found;
    for (const operation of lane ? lane.operations : []) {
      const distance = Math.max(operation.start - at, at - operation.end, 0);
      if (distance < nearest) [found, nearest] = [operation, distance];
    }
    const faults = this.data.faults.filter((fault) => fault.start <= at && at <= fault.end);
    const lines = faults.map((fault) => `fault: ${fault.label}`);
    if (found) {
      const end = found.returned ? this.positionText(found.end, 1000) : "the end";
      lines.unshift(
        `#${found.index} ${found.process}${found.node && " on " + found.node} ${found.key}`,
        found.text, found.outcome, `${this.positionText(found.start, 1000)} to ${end}`);
    }
    this.tip.hidden = lines.length === 0;
    this.tip.textContent = lines.join("\n");
    const right = document.documentElement.clientWidth - this.tip.offsetWidth - 4;
    this.tip.style.left = `${Math.max(Math.min(event.clientX + 12, right), 0)}px`;
    this.tip.style.top = `${event.clientY + 14}px`;
  }

  /**
   * @param {string} name
   * @param {Record<string, string | number>} attributes
   * @param {string} text
   */
  add(name, attributes, text = "") {
    const shape = document.createElementNS(this.svg.namespaceURI, name);
    for (const [key, value] of Object.entries(attributes)) shape.setAttribute(key, String(value));
    shape.textContent = text;
    this.svg.append(shape);
  }

  draw() {
    const width = this.width();
    const height = AXIS_HEIGHT + this.lanes.length * LANE_HEIGHT + 4;
    const scale = width / (this.to - this.from);
    /** @type {(position: number) => number} */
    const x = (position) =>
      LABEL_WIDTH + Math.min(Math.max((position - this.from) * scale, 0), width);
    this.svg.textContent = "";
    this.svg.setAttribute("height", String(height));
    this.drawBackground(x, height);
    this.lanes.forEach((lane, row) => this.drawLane(lane, AXIS_HEIGHT + row * LANE_HEIGHT, x));
    const status = /** @type {HTMLElement} */ (this.root.querySelector("[role=status]"));
    status.textContent = `${this.visible().length} of ${this.matching.length} operations in view`;
  }

  /**
   * @param {(position: number) => number} x
   * @param {number} height
   */
  drawBackground(x, height) {
    /** @type {(start: number, end: number, style: string, label: string) => void} */
    const band = (start, end, style, label) => {
      const width = x(end) - x(start);
      if (width <= 0) return;
      this.add("rect", { x: x(start), y: 18, width, height: height - 18, class: style });
      if (width > 6 * label.length) this.add("text", { x: x(start) + 3, y: 31 }, label);
    };
    for (const fault of this.data.faults) {
      band(fault.start, fault.end, `tint f-${fault.style}`, fault.label);
    }
    this.all.forEach((operation, i) => {
      const before = i > 0 ? this.all[i - 1].start : 0;
      if (operation.afterGap) band(before, operation.start, "stall", "not in this page");
    });
    const rough = Math.max((this.to - this.from) * 120 / this.width(), 1);
    const power = 10 ** Math.floor(Math.log10(rough));
    const step = power * ([1, 2, 5].find((factor) => factor * power >= rough) || 10);
    for (let tick = Math.max(Math.ceil(this.from / step), 0); tick * step < this.to; tick++) {
      const at = x(tick * step);
      this.add("line", { x1: at, x2: at, y1: 16, y2: height, class: "grid" });
      this.add("text", { x: at, y: 12, class: "tick mid" }, this.positionText(tick * step, step));
    }
  }

  /**
   * Neighbors with one outcome that are too narrow to tell apart become one bar.
   * @param {Lane} lane
   * @param {number} top
   * @param {(position: number) => number} x
   */
  drawLane(lane, top, x) {
    this.add("text", { x: LABEL_WIDTH - 6, y: top + 14, class: "end" }, lane.label);
    /** @type {{left: number, right: number, style: string, text: string}[]} */
    const bars = [];
    for (const operation of this.visible(lane.operations)) {
      const left = x(operation.start);
      const right = Math.max(x(operation.end), left + 1);
      const marked = this.anomalous.has(operation.id) ? " anomalous" : "";
      const style = `o-${operation.outcome.split(" ")[0]}${marked}`;
      const last = bars[bars.length - 1];
      if (last && last.style === style && !last.text && right - last.right < 3) last.right = right;
      else bars.push({ left, right, style, text: right - left > 24 ? operation.text : "" });
    }
    const onTop = bars.filter((bar) => bar.style.endsWith("anomalous"));
    const below = bars.filter((bar) => !bar.style.endsWith("anomalous"));
    for (const { left, right, style, text } of [...below, ...onTop]) {
      this.add("rect", { x: left, y: top + 2, width: right - left, height: 16, class: style });
      const room = Math.floor((right - left - 6) / 6.5);
      if (!text) continue;
      const label = text.length > room ? text.slice(0, room - 1) + "…" : text;
      this.add("text", { x: left + 3, y: top + 14 }, label);
    }
  }
}

{
  const root = document.getElementById("browser");
  const data = document.getElementById("browser-data");
  if (root && data) new HistoryBrowser(root, JSON.parse(data.textContent || ""));
}
