import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { roleOf, HEADLESS_SWITCHES } from '.'

it('switches alone open the window', () => {
  for (const argv of [
    [],
    ['--no-sandbox'],
    ['QUORATE://theory/cap?x=1 cluster destroy'],
    ['--data', 'serve'],
    ['--disable-gpu', '--enable-features=A,B', '--ozone-platform=wayland', '--user-data-dir=/x', '--report-start'],
    ['-psn_0_12345'],
    ['--lang=zh-CN', '--data=x', '--no-sandbox-cluster'],
  ])
    expect(roleOf(argv)).toEqual({ kind: 'window' })
})

it('a command gets every word that was meant for it, so that a misplaced --data is refused and not dropped', () => {
  for (const words of [
    ['--help'],
    ['-V'],
    ['--hlep'],
    ['-x'],
    ['--jsno', 'status'],
    ['stauts'],
    ['--data'],
    ['--dta=x'],
    ['--data', 'x', '--no-sandbox-clster'],
    ['cluster', 'status'],
    ['--data', 'x', 'cluster', 'delete'],
    ['data', 'lock', 'a', '--', 'b', '--no-sandbox', '--agent'],
  ]) {
    for (const before of [[], ['--no-sandbox'], [...HEADLESS_SWITCHES, '--']])
      expect(roleOf([...before, ...words])).toEqual({ kind: 'cli', words })
  }
})

it('the script on the PATH starts commands as the app itself does', () => {
  expect(readFileSync('resources/linux/quorate', 'utf8')).toContain(`${HEADLESS_SWITCHES.join(' ')} -- "$@"`)
})
