/** The real part of the scenario `quantum`. */
import type { Handshake } from '../../../contract/system'
import { measureHandshakes } from '../../console/handshakes'
import { columns } from '../table'

function clauseOf(handshake: Handshake): string {
  switch (handshake.state) {
    case 'done':
      return `${handshake.group} has key shares of ${handshake.client.keyShareBytes} and ${handshake.server.keyShareBytes} bytes`
    case 'unsupported':
      return `this runtime lacks ${handshake.group} (Node 24 has it)`
    case 'failed':
      return `${handshake.group} failed (${handshake.message})`
  }
}

/** The sentence is the same in every run; the table has what varies. */
export async function handshakesInWords(): Promise<{ readonly sentence: string; readonly table: string }> {
  const handshakes = await measureHandshakes()
  const rows = handshakes.flatMap((each) =>
    each.state === 'done'
      ? [[`  ${each.group}`, String(each.client.bytes), String(each.server.bytes), `${each.tookMs.toFixed(1)} ms`]]
      : [],
  )
  return {
    sentence: `In real TLS 1.3 handshakes on loopback, ${handshakes.map(clauseOf).join(', and ')}.`,
    table: columns([['  group', 'bytes of the hello', 'bytes of the answer', 'time'], ...rows]),
  }
}
