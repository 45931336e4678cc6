/** The delivery metrics of receivers. Pure. */
import type { MetricFamily, MetricSample } from '#console/platform/metrics/exposition'
import type { Outbox } from './outbox'

const FAMILIES: readonly (readonly [name: string, help: string, read: (outbox: Outbox) => MetricSample[1]])[] = [
  ['deliveries_total', 'Messages that the receiver has accepted.', ({ counts }) => counts.delivered],
  ['failures_total', 'Attempts to deliver that have failed.', ({ counts }) => counts.failed],
  ['dropped_total', 'Messages that were refused or given up.', (outbox) => outbox.state().givenUp],
  ['queue_length', 'Messages that wait for delivery.', (outbox) => outbox.state().waiting],
  ['failing', '1 while messages do not reach the receiver, otherwise 0.', (outbox) => outbox.state().failure !== null],
]

export const receiverFamilies = (
  receivers: readonly { readonly name: string; readonly kind: string; readonly outbox: Outbox }[],
): MetricFamily[] =>
  FAMILIES.map(([family, help, read]) => ({
    name: `quorate_receiver_${family}`,
    help,
    lines: receivers.map(({ name, kind, outbox }) => [{ receiver: name, kind }, read(outbox)]),
  }))
