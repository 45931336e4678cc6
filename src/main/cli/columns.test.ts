import * as fc from 'fast-check'
import { afterEach, expect, onTestFinished, test, vi } from 'vitest'
import { paint, PIPE, rendered, useScreen, verbatim } from '../terminal/screen'
import { fitted, widthOf } from '../terminal/wrap'
import { formatTable } from './columns'
import { createProgressBar, openStepStatus } from './operations/progress-bar'
import { endingPasteably, pasteable, pasteableHint } from './pasteable'
import { useServer } from './running-console'

afterEach(() => {
  useScreen(PIPE)
  useServer(null)
})

test('any table fits from 80 columns up, and breaks no address', async () => {
  const address = 'orders-0.orders.production.svc.cluster.local:5432'
  const cell = fc
    .array(fc.constantFrom('a', 'standby', '12 ms', '订单数据库，华东一区', address), { maxLength: 6 })
    .map((words) => words.join(' '))
  const table = fc
    .integer({ min: 1, max: 11 })
    .chain((count) => fc.array(fc.array(cell, { minLength: count, maxLength: count }), { minLength: 1, maxLength: 3 }))
  await fc.assert(
    fc.property(table, fc.integer({ min: 80, max: 200 }), (rows, columns) => {
      useScreen({ columns, hasColour: true })
      const text = rendered(formatTable([rows[0].map((_, at) => `C${at}`), ...rows]))
      expect(text.split('\n').filter((line) => widthOf(line) > columns)).toEqual([])
      expect(text.split(address)).toHaveLength(rows.join().split(address).length)
    }),
  )
})

test('Chinese takes two cells', () =>
  expect(
    formatTable([
      ['NAME', 'X'],
      ['订单库', 'y'],
    ]),
  ).toBe('NAME    X\n订单库  y'))

test.each(["quorate plan 'eu, orders. 订单' rejoin pg2 --rebuild", 'sudo systemctl restart postgresql@16-main'])(
  '%s is not broken',
  (command) => {
    useScreen({ columns: 30, hasColour: false })
    for (const line of [
      `What to do: Repair the member's data with: ${command}`,
      `Run \`${command}\` there.`,
      verbatim(command),
    ])
      expect(rendered(fitted(line))).toContain(command)
  },
)

test("only Quorate's own colours reach a terminal, and none a pipe", () => {
  useScreen({ columns: 80, hasColour: true })
  const text = paint('critical', '\x1b[2J')
  expect([rendered(text, true), rendered(text)]).toEqual(['\x1b[31m\\u001b[2J\x1b[39m', '\\u001b[2J'])
})

test('the flags of the console stay options', () => {
  useServer(null, ['--data', 'my data'])
  expect(pasteable("quorate logs 'a -- b'")).toBe("quorate logs 'a -- b' --data 'my data'")
  expect(pasteable("quorate logs -- a '-b'")).toBe("quorate logs --data 'my data' -- a '-b'")
  for (const grant of ['GRANT SELECT ON pg_hba_file_rules TO quorate;', 'ACL SETUSER quorate +acl|list'])
    expect(pasteable(grant)).toBe(grant)
  expect(pasteableHint('Set it up: quorate hosts')).toBe("Set it up: quorate hosts --data 'my data'")
  expect(pasteableHint('Let the user quorate read it.')).toBe('Let the user quorate read it.')
})

test('a copy shows its rate and time left, and no time once it has stalled', () => {
  const bar = createProgressBar()
  const at = (seconds: number, mib: number) => bar({ bytes: mib * 2 ** 20, totalBytes: 100 * 2 ** 20 }, seconds * 1_000)
  expect(at(0, 0)).not.toContain('/s')
  expect(at(10, 50)).toBe('  ████████░░░░░░░░  50 % of about 100 MiB  5 MiB/s  10 s left')
  expect(at(25, 50)).toMatch(/ 0 B\/s$/)
})

test("a console's advice gets the flags that reach it, unless prose follows its command", () => {
  useScreen({ columns: 80, hasColour: false })
  useServer(null, ['--data', 'd'])
  expect(rendered(endingPasteably('Do: quorate plan a start 10.0.0.1'))).toBe(
    'Do: quorate plan a start 10.0.0.1 --data d',
  )
  for (const advice of ['Do: quorate plan a start b, or wait', 'Do: quorate ssh-debug b'])
    expect(endingPasteably(advice)).toBe(advice)
})

test('a step without bytes shows the time waited for it', () => {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const showStatus = vi.fn()
  const { show, close } = openStepStatus({ showStatus })
  show('5. Rewind p1')
  vi.advanceTimersByTime(12_000)
  expect(showStatus).toHaveBeenLastCalledWith('  … 12 s     5. Rewind p1')
  close()
  expect(vi.getTimerCount()).toBe(0)
})
