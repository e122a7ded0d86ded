// SPDX-License-Identifier: MIT
// @ts-check
// The methods that page.c calls in a page. They run in an isolated world, so the page's scripts can neither see
// nor change them. A method that cannot do its work yet returns {why}, the end of a sentence about the element.
(() => {
  const CLICKABLE = "a, button, input, label, summary, [role], [onclick]";
  /** @type {Element[]} */
  const secretFields = (/** @type {any} */ (globalThis).secretFields ??= []); // page.c may run this file again

  /** @returns {(Document | ShadowRoot)[]} the document, and its open shadow trees */
  function roots() {
    /** @type {(Document | ShadowRoot)[]} */
    const found = [document];
    for (const root of found)
      for (const element of root.querySelectorAll("*")) if (element.shadowRoot) found.push(element.shadowRoot);
    return found;
  }

  /** @param {string} selector @returns {HTMLElement[]} */
  function all(selector) {
    return roots().flatMap((root) => /** @type {HTMLElement[]} */ ([...root.querySelectorAll(selector)]));
  }

  /** @param {Element} element @returns {boolean} */
  function isVisible(element) {
    const box = element.getBoundingClientRect();
    return box.width > 0 && box.height > 0 && getComputedStyle(element).visibility === "visible";
  }

  /** @param {string} text @returns {string} */
  function squeeze(text) {
    return text.replace(/\s+/g, " ").trim();
  }

  /** The innerText of an element that is not rendered is its source. @param {Element} element @returns {string} */
  function textOf(element) {
    if (!element.checkVisibility() && getComputedStyle(element).display !== "contents") return "";
    if (element instanceof HTMLInputElement) return /^(submit|button|reset)$/.test(element.type) ? element.value : "";
    return element instanceof HTMLElement ? element.innerText : "";
  }

  /** @returns {string} */
  function visibleText() {
    return squeeze(roots().flatMap((root) => [...root.children].map(textOf)).join(" "));
  }

  /** Prefers controls to other elements, and then the innermost. @param {string} text @returns {HTMLElement[]} */
  function withText(text) {
    for (const selector of ["button, input", CLICKABLE, "*"]) {
      const found = all(selector).filter((element) => squeeze(textOf(element)) === squeeze(text));
      if (found.length > 0) return found.filter((outer) => !found.some((e) => e !== outer && outer.contains(e)));
    }
    return [];
  }

  /** @param {HTMLElement[]} found @param {(element: HTMLElement) => object} act @returns {object} */
  function withVisible(found, act) {
    const element = found.find(isVisible);
    if (element) return act(element);
    return { why: found.length > 0 ? "is not visible" : "is not on the page" };
  }

  /** @param {HTMLElement} element @param {string} value @returns {object} */
  function enter(element, value) {
    if (element.matches(":disabled, [readonly]")) return { why: "is disabled" };
    element.focus();
    if (element instanceof HTMLSelectElement) {
      const option = [...element.options].find((o) => o.value === value || o.label === value);
      if (!option) return { why: "has no such option" };
      option.selected = true;
    } else if (element instanceof HTMLInputElement || element instanceof HTMLTextAreaElement) {
      if (/^(file|checkbox|radio|submit|button|reset|image)$/.test(element.type))
        return { why: `is of type ${element.type}, which cannot be filled in` };
      element.value = value;
    } else if (element.isContentEditable) {
      element.textContent = value;
    } else {
      return { why: "is not a field" };
    }
    element.dispatchEvent(new InputEvent("input", { bubbles: true, composed: true, inputType: "insertText" }));
    element.dispatchEvent(new Event("change", { bubbles: true }));
    return {};
  }

  /** @param {HTMLElement} element @returns {object} the point at which a click hits it */
  function aim(element) {
    if (element.matches(":disabled")) return { why: "is disabled" };
    element.scrollIntoView({ block: "center", inline: "center", behavior: "instant" });
    const box = [...element.getClientRects()].find((r) => r.width > 0) ?? element.getBoundingClientRect();
    const x = Math.floor(box.x + box.width / 2);
    const y = Math.floor(box.y + box.height / 2);
    const hit = /** @type {Document | ShadowRoot} */ (element.getRootNode()).elementFromPoint(x, y);
    if (!hit) return { why: "is outside of the window" };
    const isOwn = element.contains(hit) || hit.closest("label")?.control === element || hit.assignedSlot !== null;
    return isOwn ? { x, y } : { why: `is covered by ${hit.localName}${hit.id ? "#" + hit.id : ""}` };
  }

  /** @param {string} type @returns {any[]} */
  function entries(type) {
    const observer = new PerformanceObserver(() => {});
    observer.observe({ type, buffered: true });
    const found = observer.takeRecords();
    observer.disconnect();
    return found;
  }

  /** Cumulative Layout Shift: the worst burst, which ends after a pause of 1 s or after 5 s. @returns {number} */
  function layoutShift() {
    let worst = 0, sum = 0, first = -Infinity, last = -Infinity;
    for (const shift of entries("layout-shift").filter((s) => !s.hadRecentInput)) {
      if (shift.startTime - last >= 1000 || shift.startTime - first >= 5000) [sum, first] = [0, shift.startTime];
      last = shift.startTime;
      sum += shift.value;
      worst = Math.max(worst, sum);
    }
    return worst;
  }

  return {
    state: () => ({ ready: document.readyState, url: location.href }),

    /** @param {string} selector */
    readable(selector) {
      try {
        document.createDocumentFragment().querySelector(selector);
        return {};
      } catch {
        return { why: "is not a valid CSS selector" };
      }
    },

    /** @param {string} text */
    contains: (text) => ({ found: visibleText().includes(squeeze(text)) }),

    /** @param {string} selector */
    visible: (selector) => withVisible(all(selector), () => ({})),

    /** @param {string} selector @param {string} value @param {boolean} isSecret */
    fill: (selector, value, isSecret) =>
      withVisible(all(selector), (element) => {
        if (isSecret) secretFields.push(element);
        return enter(element, value);
      }),

    /** @param {string} selector */
    aim: (selector) => withVisible(all(selector), aim),

    /** @param {string} text */
    aimAtText: (text) => withVisible(withText(text), aim),

    /** A paint is reported only after its frame was presented, so this waits briefly for the first. */
    async measures() {
      for (let i = 0; i < 20 && entries("largest-contentful-paint").length === 0 && visibleText(); i++)
        await new Promise((resolve) => setTimeout(resolve, 100));
      return {
        firstByte: entries("navigation")[0]?.responseStart,
        largestPaint: entries("largest-contentful-paint").at(-1)?.startTime,
        layoutShift: layoutShift(),
      };
    },

    /** What a picture would show in writing. */
    shown() {
      const fields = /** @type {HTMLInputElement[]} */ (all("input, textarea, select, [contenteditable]"));
      const open = fields.filter((e) => e.type !== "password" && isVisible(e) && (e.value ?? e.textContent));
      return {
        text: visibleText().slice(0, 1000000).toWellFormed(),
        values: open.map((e) => e.value).join("\n").slice(0, 1000000).toWellFormed(),
        hasSecretField: open.some((e) => secretFields.includes(e)),
      };
    },
  };
})();
