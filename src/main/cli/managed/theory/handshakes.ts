/** The real TLS measurements of the scenario `quantum`. */
import type { Handshake } from '#contract/system'
import { measureHandshakes } from '#console/platform/handshakes'
import { formatColumns } from '../../columns'

function formatHandshake(handshake: Handshake): string {
  switch (handshake.state) {
    case 'done':
      return `${handshake.group} has key shares of ${handshake.client.keyShareBytes} and ${handshake.server.keyShareBytes} bytes`
    case 'unsupported':
      return `this runtime lacks ${handshake.group} (Node 24 has it)`
    case 'failed':
      return `${handshake.group} failed (${handshake.message})`
  }
}

/** Measures the handshakes. The summary is the same in every run; the table has the values that vary. */
export async function reportHandshakes(): Promise<{ readonly sentence: string; readonly table: string }> {
  const handshakes = await measureHandshakes()
  const rows = handshakes.flatMap((each) =>
    each.state === 'done'
      ? [[`  ${each.group}`, String(each.client.bytes), String(each.server.bytes), `${each.tookMs.toFixed(1)} ms`]]
      : [],
  )
  return {
    sentence: `In real TLS 1.3 handshakes on loopback, ${handshakes.map(formatHandshake).join(', and ')}.`,
    table: formatColumns([['  group', 'bytes of the hello', 'bytes of the answer', 'time'], ...rows]),
  }
}
