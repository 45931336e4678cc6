import { decodeRecord, RECORD_TYPES, type PbftMachine } from '#managed/core/pbft'
import type { LogRecord } from '#managed/core/machine'
import { eachStep, LastSeen } from '../../invariant'

/** The highest sequence number among the certificates of one type. */
const highestOf = (records: readonly LogRecord[], type: number): number =>
  records.reduce((highest, each) => {
    const record = each.type === type ? decodeRecord(each) : null
    return record !== null && 'certificate' in record ? Math.max(highest, record.certificate.sequence) : highest
  }, 0)

/**
 * A replica discards a prepared certificate only after a stable checkpoint that covers it is durable. This is checked
 * directly: the log deletes only whole files, so a crash would rarely expose an early release.
 */
export const garbageCollection = eachStep<PbftMachine>(
  'Garbage Collection',
  'Castro and Liskov, OSDI 1999, section 4.3',
  () => {
    const seen = new LastSeen<number>()
    return (node) => {
      const { durable = [], released = 0 } = node
      const before = seen.replace(node, released) ?? 0
      if (node.isByzantine || released === before) return null
      const prepared = highestOf(durable.slice(before, released), RECORD_TYPES.prepared)
      const stable = highestOf(durable.slice(released), RECORD_TYPES.stable)
      return prepared <= stable
        ? null
        : `${node.id} gave up its certificate for sequence number ${prepared}, and the stable checkpoint on its disk is ${stable}.`
    }
  },
)
