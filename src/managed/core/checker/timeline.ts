/** Draws a history as text: one lane for each process, with each operation as a bar from invocation to completion. */
import type { Operation, ProcessId } from './history'
import { describeCall } from './linearizability/describe'

const LABEL_CHARACTERS_MAX = 48
const GAP = 2

interface Bar {
  readonly operation: Operation
  readonly label: string
  from: number
  until: number
}

const truncate = (text: string): string =>
  text.length <= LABEL_CHARACTERS_MAX ? text : `${text.slice(0, LABEL_CHARACTERS_MAX - 1)}…`

/** Assigns each event a column, in order, leaving room for each label within its bar. */
function layOut(operations: readonly Operation[], marked: Operation | null): { bars: Bar[]; width: number } {
  const bars = operations.map((operation): Bar => ({
    operation,
    label: `${operation.index === marked?.index ? '✗ ' : ''}${truncate(describeCall(operation))}`,
    from: 0,
    until: 0,
  }))
  const events = bars
    .flatMap((bar) => [
      { at: bar.operation.invoked, bar, begins: true },
      ...(bar.operation.completed === Infinity ? [] : [{ at: bar.operation.completed, bar, begins: false }]),
    ])
    .sort((a, b) => a.at - b.at)
  let column = -GAP
  for (const { bar, begins } of events) {
    column += GAP
    if (begins) bar.from = column
    else {
      column = Math.max(column, bar.from + bar.label.length + 3)
      bar.until = column
    }
  }
  const open = bars.filter(({ operation }) => operation.completed === Infinity)
  const width = Math.max(column + 1, ...open.map(({ from, label }) => from + label.length + 4))
  for (const bar of open) bar.until = width - 1
  return { bars, width }
}

/** Draws a bar from ├ to ┤. One with an unknown outcome is dotted, and has no end. */
function drawBar({ operation, label, from, until }: Bar): string {
  const isOpen = operation.completed === Infinity
  const filling = isOpen ? '┄' : '─'
  const inner = until - from - 1
  return `├${`${label.length + 2 <= inner ? ` ${label} ` : label}`.padEnd(inner, filling)}${isOpen ? '┄' : '┤'}`
}

/**
 * Returns lines of at most `columns` characters. `marked` is drawn with a cross. A process that continued after an
 * unknown outcome has overlapping operations, and so several lanes.
 */
export function timeline(operations: readonly Operation[], marked: Operation | null, columns: number): string[] {
  if (operations.length === 0) return []
  const { bars, width } = layOut(operations, marked)
  const lanes: { process: ProcessId; end: number; text: string }[] = []
  for (const bar of bars.slice().sort((a, b) => a.from - b.from)) {
    let lane = lanes.find(({ process, end }) => process === bar.operation.process && end < bar.from)
    if (lane === undefined) {
      lane = { process: bar.operation.process, end: -1, text: '' }
      lanes.push(lane)
    }
    lane.text = `${lane.text.padEnd(bar.from)}${drawBar(bar)}`
    lane.end = bar.until
  }
  const order = [...new Set(lanes.map(({ process }) => process))]
  lanes.sort((a, b) => order.indexOf(a.process) - order.indexOf(b.process))
  const names = lanes.map(({ process }) => `process ${String(process)}`)
  const margin = Math.max(...names.map(({ length }) => length)) + 2
  const band = Math.max(columns - margin, 20)
  const lines: string[] = []
  for (let from = 0; from < width; from += band) {
    if (from > 0) lines.push('')
    lanes.forEach(({ text }, i) => {
      lines.push(`${(names[i] as string).padEnd(margin)}${text.slice(from, from + band)}`.trimEnd())
    })
  }
  return lines
}
