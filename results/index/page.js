// Adds filtering, sorting and paging to the tables of index.html.
"use strict";

/**
 * @typedef {object} Row
 * @property {HTMLTableRowElement} element
 * @property {string} text What the filter searches, in lower case.
 * @property {string} verdict
 * @property {(string | number)[]} keys The sort key of each column.
 */

/**
 * @param {HTMLTableRowElement} element
 * @returns {Row}
 */
function readRow(element) {
  const cells = Array.from(element.cells);
  const texts = cells.map((cell) => cell.textContent || "");
  const folders = Array.from(element.querySelectorAll("a"), (link) => link.getAttribute("href"));
  const verdict = element.querySelector(".word");
  return {
    element,
    text: [...texts, ...folders].join(" ").toLowerCase(),
    verdict: (verdict && verdict.textContent) || "",
    keys: cells.map((cell, i) => (cell.dataset.number ? Number(cell.dataset.number) : texts[i])),
  };
}

/**
 * Empty cells come last in both directions.
 * @param {string | number} a
 * @param {string | number} b
 * @param {boolean} ascending
 */
function compareKeys(a, b, ascending) {
  if (a === b) return 0;
  if (a === "" || b === "") return a === "" ? 1 : -1;
  return (a < b) === ascending ? -1 : 1;
}

class Listing {
  /** @param {HTMLElement} section */
  constructor(section) {
    this.table = section.getElementsByTagName("table")[0];
    this.headings = Array.from(this.table.querySelectorAll("th"));
    this.rows = Array.from(this.table.tBodies[0].rows, readRow);
    this.pageSize = Number(section.dataset.page);
    this.search = document.createElement("input");
    this.verdicts = document.createElement("select");
    this.status = document.createElement("output");
    this.more = document.createElement("button");
    this.addControls();
    this.show(this.pageSize);
  }

  addControls() {
    Object.assign(this.search, {type: "search", placeholder: "Filter", title: "Filter"});
    this.verdicts.title = "Verdict";
    this.verdicts.add(new Option("all verdicts", ""));
    const verdicts = new Set(this.rows.map((row) => row.verdict));
    for (const verdict of [...verdicts].sort()) this.verdicts.add(new Option(verdict));
    this.search.oninput = this.verdicts.oninput = () => this.show(this.pageSize);
    const controls = document.createElement("p");
    controls.append(this.search, this.verdicts, this.status);
    this.table.before(controls);
    this.more.textContent = "Show more";
    this.table.after(this.more);
    this.headings.forEach((heading, column) => {
      const button = document.createElement("button");
      button.textContent = heading.textContent;
      button.onclick = () => this.sortBy(column);
      heading.replaceChildren(button);
    });
  }

  /** @param {number} column */
  sortBy(column) {
    const ascending = this.headings[column].getAttribute("aria-sort") !== "ascending";
    for (const heading of this.headings) heading.removeAttribute("aria-sort");
    this.headings[column].setAttribute("aria-sort", ascending ? "ascending" : "descending");
    this.rows.sort((a, b) => compareKeys(a.keys[column], b.keys[column], ascending));
    this.show(this.pageSize);
  }

  /** @param {number} limit */
  show(limit) {
    const terms = this.search.value.toLowerCase().split(/\s+/);
    const verdict = this.verdicts.value;
    const matches = this.rows.filter((row) =>
      (!verdict || row.verdict === verdict) && terms.every((term) => row.text.includes(term)));
    const body = document.createElement("tbody");
    this.table.tBodies[0].replaceWith(body);
    for (const row of matches.slice(0, limit)) body.appendChild(row.element).hidden = false;
    this.status.value = `${body.rows.length} of ${matches.length} shown`;
    this.more.hidden = matches.length <= limit;
    this.more.onclick = () => this.show(2 * limit);
  }
}

for (const section of document.querySelectorAll("section")) new Listing(section);
