/**
 * docs/internals/theory.md is the way from the statements to the source: it must lead somewhere, and agree with the
 * scenarios.
 */
import { existsSync, readFileSync } from 'node:fs'
import path from 'node:path'
import { describe, expect, it } from 'vitest'
import { SCENARIOS } from '#managed/theory'

const DOCS = path.join(import.meta.dirname, '../../docs/internals')
const text = readFileSync(path.join(DOCS, 'theory.md'), 'utf8')
const rows = text
  .split('\n')
  .filter((line) => /^\| \d+ \|/.test(line))
  .map((line) =>
    line
      .split('|')
      .slice(1, -1)
      .map((cell) => cell.trim()),
  )

describe('docs/internals/theory.md', () => {
  it('has the 37 statements in order', () => {
    expect(rows.map(([number]) => Number(number))).toEqual(Array.from({ length: 37 }, (_, i) => i + 1))
  })

  it('links only to what exists', () => {
    const targets = Array.from(text.matchAll(/\]\(([^)#]+)/g), ([, target = '']) => target)
    expect(targets.filter((target) => !existsSync(path.join(DOCS, target)))).toEqual([])
  })

  it('links each scenario in the row of its number, and says "not yet" in the others', () => {
    const linked = (number: number): string =>
      SCENARIOS.filter((each) => each.number === number)
        .map(({ id }) => `[${id}](../../src/managed/theory/scenarios/${id}.ts)`)
        .join(', ')
    expect(rows.map((row) => row.at(-1))).toEqual(rows.map(([number]) => linked(Number(number)) || '*not yet*'))
  })
})
