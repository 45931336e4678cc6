/** Detectors of faulty text. Each runs in the page, through `locator.evaluate`, so it uses nothing outside itself. */

/**
 * Finds text that is clipped or overlaps other text. A part of the page may scroll, and an ellipsis is accepted where
 * `title` has the whole text. Text in canvases and form controls is not measured.
 */
export function findLayoutFaults(root: Element): string[] {
  const TOLERANCE_PX = 1.5
  /** The share of a line's height, at its top and bottom, that glyphs leave empty. */
  const LEADING = 0.2
  const faults: string[] = []
  const lines: { readonly node: Node; readonly box: DOMRect; readonly layer: Element; readonly name: string }[] = []
  const ancestorsOf = (element: Element | null): Element[] =>
    element ? [element, ...ancestorsOf(element.parentElement)] : []
  const scrolls = (element: Element, axis: 'overflowX' | 'overflowY'): boolean =>
    /auto|scroll/.test(getComputedStyle(element)[axis]) &&
    (axis === 'overflowX' ? element.scrollWidth > element.clientWidth : element.scrollHeight > element.clientHeight)
  /** Its content passes under or over other text by design. */
  const isLayer = (element: Element): boolean =>
    scrolls(element, 'overflowX') ||
    scrolls(element, 'overflowY') ||
    /fixed|sticky/.test(getComputedStyle(element).position)

  function clip(box: DOMRect, ancestors: readonly Element[]): DOMRect {
    let { left, right, top, bottom } = box
    let [scrollsX, scrollsY] = [false, false]
    for (const element of ancestors) {
      const [style, frame] = [getComputedStyle(element), element.getBoundingClientRect()]
      scrollsX ||= scrolls(element, 'overflowX') && !element.matches('main, .frame, .frame > .content, .q-page')
      scrollsY ||= scrolls(element, 'overflowY')
      if (!scrollsX && style.overflowX !== 'visible')
        [left, right] = [Math.max(left, frame.left), Math.min(right, frame.right)]
      if (!scrollsY && style.overflowY !== 'visible')
        [top, bottom] = [Math.max(top, frame.top), Math.min(bottom, frame.bottom)]
      if (style.position === 'fixed') break
    }
    return new DOMRect(left, top, Math.max(0, right - left), Math.max(0, bottom - top))
  }

  const [walker, range] = [document.createTreeWalker(root, NodeFilter.SHOW_TEXT), document.createRange()]
  for (let node = walker.nextNode(); node; node = walker.nextNode()) {
    const [parent, text] = [node.parentElement, node.textContent?.trim()]
    if (!text || !parent?.checkVisibility({ checkOpacity: true, checkVisibilityCSS: true })) continue
    // Text for screen readers alone. A toast's announcement is hidden by an inline style.
    if (parent.closest('.visually-hidden, .skip, [style*="clip-path: inset(50%)"]')) continue
    const ancestors = ancestorsOf(parent)
    const layer = ancestors.find(isLayer) ?? root
    const name = `"${text.slice(0, 60)}" (.${parent.closest('[class]')?.classList[0]})`
    const hasTitle = parent.closest('[title]')?.getAttribute('title')?.includes(text)
    range.selectNodeContents(node)
    for (const { x, y, width, height } of range.getClientRects()) {
      const whole = new DOMRect(x, y + height * LEADING, width, height * (1 - 2 * LEADING))
      const box = clip(whole, ancestors)
      if (!hasTitle && Math.max(whole.width - box.width, whole.height - box.height) > TOLERANCE_PX)
        faults.push(`clipped: ${name}`)
      lines.push({ node, box, layer, name })
    }
  }
  const overlap = (one: DOMRect, other: DOMRect): boolean =>
    Math.min(one.bottom, other.bottom) - Math.max(one.top, other.top) > TOLERANCE_PX &&
    Math.min(one.right, other.right) - Math.max(one.left, other.left) > TOLERANCE_PX
  for (const [at, one] of lines.entries())
    for (const other of lines.slice(at + 1))
      if (one.node !== other.node && one.layer === other.layer && overlap(one.box, other.box))
        faults.push(`overlapping: ${one.name} and ${other.name}`)
  return [...new Set(faults)]
}

/**
 * Finds message keys, unfilled parameters and text in the other language, also in labels, titles and placeholders.
 * Code and `translate="no"` are left out. `names` are the same in both languages.
 */
export function findUntranslated(root: Element, names: readonly string[]): string[] {
  const HAN = /\p{Script=Han}/u
  const RAW = /^[a-z]+(\.[a-z][a-zA-Z-]+)+$|\{\w+\}|\bundefined\b|\bNaN\b|\[object /
  /** Neither an abbreviation, nor part of an identifier, path or address. */
  const WORD = /(?<![\w./@:=-])[A-Za-z][a-z]{2,}(?![\w/@=-]|[.:]\S)/
  const PHRASE = /\b[A-Za-z][a-z]+ [a-z]+ [a-z]{2,}\b/
  const known = new RegExp(names.map((name) => `(?<![A-Za-z])${name}(?![A-Za-z])`).join('|'), 'g')
  const isForeign = (text: string): boolean =>
    document.documentElement.lang === 'en' ? HAN.test(text) : (HAN.test(text) ? PHRASE : WORD).test(text)

  return [...root.querySelectorAll('*')]
    .filter(
      (element) =>
        (element.closest('select') ?? element).checkVisibility() &&
        !element.closest('code, pre, kbd, .mono, [translate=no]'),
    )
    .flatMap((element) =>
      [
        ...[...element.childNodes].map((node) => (node instanceof Text ? node.data : null)),
        ...['aria-label', 'title', 'placeholder', 'alt'].map((name) => element.getAttribute(name)),
      ]
        .map((text) => text?.trim() ?? '')
        .filter((text) => RAW.test(text) || isForeign(text.replace(known, '_')))
        .map((text) => `untranslated: "${text.slice(0, 120)}" (.${element.closest('[class]')?.classList[0]})`),
    )
}
