// Operates the table of runs as a user would, and writes what it shows for index_test.cc.
"use strict";

/** @param {string} selector */
function control(selector) {
  return /** @type {HTMLInputElement} */ (document.querySelector(`#Runs ${selector}`));
}

/**
 * @param {string} selector
 * @param {string} value
 */
function enter(selector, value) {
  control(selector).value = value;
  control(selector).dispatchEvent(new Event("input"));
}

/** @param {string} step */
function record(step) {
  const seeds = Array.from(document.querySelectorAll("#Runs td:nth-child(6)"))
    .filter((cell) => cell.getClientRects().length > 0)
    .map((cell) => cell.textContent);
  document.body.append(`[${step}: ${control("output").value}: ${seeds.slice(0, 3).join(" ")}]`);
}

record("loaded");
control("table + button").click();
record("more");
control("th:nth-child(7) button").click();
record("fastest");
control("th:nth-child(7) button").click();
record("slowest");
enter("select", "invalid");
record("invalid");
enter("input", "ETCD bank");
record("filtered");
enter("input", "nothing-has-this");
record("empty");
