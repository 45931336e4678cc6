import { expect, test } from 'vitest'
import { parseScanOutput } from './host-scan'

test('a host that sends more than the script would is cut short before any pattern reads it', () => {
  const {
    processes: [process],
  } = parseScanOutput(`process 0 server ${'x'.repeat(100_000)}\nfile /a.conf\n${'line \n'.repeat(1_000)}`)
  expect([process?.command.length, process?.files[0]?.text.length]).toEqual([16_000, 40])
})
