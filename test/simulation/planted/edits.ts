/**
 * Injects planted bugs (mutation testing) when the sources are bundled for tests; the sources themselves contain none.
 * Each edit's `text` must occur exactly once in its file, and is replaced with a run-time switch.
 */
import type { PlantedBug } from '#main/cli/managed/sim'

interface EditLocation {
  /** From the root of the repository. */
  readonly file: string
  /** The exact source text, possibly several lines. The texts of different bugs must be identical or not overlap. */
  readonly text: string
}

export type Edit =
  /** An expression that replaces the expression `text` while the bug is planted. */
  | (EditLocation & { readonly instead: string })
  /** Statements that are run in place of the statements `text`, while the bug is planted. They may return. */
  | (EditLocation & { readonly run: string })
  /** Declarations that a bug needs, always inserted after `text`. */
  | (EditLocation & { readonly add: string })

export interface BugWithEdits extends PlantedBug {
  readonly edits?: readonly Edit[]
}

const SWITCH = 'isPlantedBug'

interface Replacement {
  readonly from: number
  readonly to: number
  readonly code: string
}

/**
 * Returns `code` with a switch for each bug in this file, or null if it has none. `importFrom` is the switch module.
 */
export function withBugs(file: string, code: string, bugs: readonly BugWithEdits[], importFrom: string): string | null {
  const byText = new Map<string, { readonly id: string; readonly edit: Edit }[]>()
  for (const { id, edits = [] } of bugs) {
    for (const edit of edits)
      if (edit.file === file) byText.set(edit.text, [...(byText.get(edit.text) ?? []), { id, edit }])
  }
  if (byText.size === 0) return null
  const found = [...byText]
    .map(([text, all]) => replacementFor(file, code, text, all))
    .sort((one, other) => one.from - other.from)
  let [result, at] = ['', 0]
  for (const { from, to, code: switched } of found) {
    if (from < at) throw new Error(`${file}: planted bugs touch each other at: ${code.slice(from, to)}`)
    result += code.slice(at, from) + switched
    at = to
  }
  // On the first line, so that all others keep their numbers.
  return `import { isPlanted as ${SWITCH} } from ${JSON.stringify(importFrom)}; ${result}${code.slice(at)}`
}

function replacementFor(
  file: string,
  code: string,
  text: string,
  all: readonly { readonly id: string; readonly edit: Edit }[],
): Replacement {
  const count = code.split(text).length - 1
  const ids = all.map(({ id }) => id).join(', ')
  if (count !== 1) throw new Error(`${file}: the text of ${ids} stands there ${count} times, not once: ${text}`)
  const kinds = new Set(all.map(({ edit }) => ('instead' in edit ? 'instead' : 'run' in edit ? 'run' : 'add')))
  if (kinds.size > 1) throw new Error(`${file}: ${ids} change the same text in different ways: ${text}`)
  const from = code.indexOf(text)
  return { from, to: from + text.length, code: switched(text, all) }
}

function switched(text: string, all: readonly { readonly id: string; readonly edit: Edit }[]): string {
  const on = (id: string): string => `${SWITCH}(${JSON.stringify(id)})`
  const expressions = all.flatMap(({ id, edit }) => ('instead' in edit ? [`${on(id)} ? (${edit.instead}) : `] : []))
  if (expressions.length > 0) return `(${expressions.join('')}(${text}))`
  const statements = all.flatMap(({ id, edit }) => ('run' in edit ? [`if (${on(id)}) { ${edit.run} } else `] : []))
  if (statements.length > 0) return `${statements.join('')}{ ${text} }`
  return [text, ...all.flatMap(({ edit }) => ('add' in edit ? [edit.add] : []))].join('; ')
}
