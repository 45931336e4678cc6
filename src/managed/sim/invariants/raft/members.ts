/**
 * Raft invariants on membership changes.
 *
 * `membership` is the configuration in force, with its log index. `outgoing` is C_old during joint consensus, and
 * otherwise null. `logVersion` rises at each truncation. Checks run after a simulated node's step, and return a
 * description of the violation, or null.
 */
import { encodeConfiguration, type RaftMachine } from '#managed/core/raft'
import { eachStep } from '../../invariant'
import { CommittedEntries } from './committed'

/** A leader appends a configuration only after the previous one and an entry of its own term are committed. */
export const oneChangeAtATime = eachStep<RaftMachine>(
  'One Configuration Change at a Time',
  'Ongaro 2014 (thesis), section 4.1; Ongaro, raft-dev, July 2015',
  () => {
    const seen = new Map<string, { readonly index: number; readonly ledTerm: number; readonly isJoint: boolean }>()
    return ({ id, machine: { inspect } }) => {
      const {
        role,
        term,
        committed,
        membership: { index, configuration },
      } = inspect
      const before = seen.get(id)
      const isJoint = configuration.outgoing !== null
      seen.set(id, { index, isJoint, ledTerm: role === 'leader' ? term : 0 })
      if (role !== 'leader' || before?.ledTerm !== term || index <= before.index || inspect.termOf(index) !== term)
        return null
      if (before.index > committed)
        return `${id} changes the members at ${index}; the change at ${before.index} is not committed`
      // One step may append several.
      for (let between = Math.max(before.index, committed) + 1; between < index; between++) {
        if (inspect.entryInMemory(between)?.kind === 'configuration')
          return `${id} changes the members at ${index}; the change at ${between} is not committed`
      }
      // Leaving a committed joint configuration is safe: every leader would move to the same new configuration.
      if (before.isJoint && !isJoint) return null
      return inspect.termOf(committed) !== term && committed < index
        ? `${id} changes the members before it has committed an entry of its own term`
        : null
    }
  },
)

/** The first observation of a configuration entry. `key` is its encoding. */
interface SeenConfiguration {
  readonly index: number
  readonly term: number
  readonly key: string
}

/**
 * The configuration in force is the newest one in the log, or else the last one committed before the log's start. So a
 * truncated configuration is rolled back, and a snapshot carries the right one.
 */
export const configurationsMatchLog = eachStep<RaftMachine>(
  'Configurations Match the Log',
  'Ongaro and Ousterhout 2014, sections 6 and 7; thesis, section 4.1',
  () => {
    const committed = new CommittedEntries()
    const configurations: SeenConfiguration[] = []
    const seen = new Map<
      string,
      { readonly membership: object; readonly logVersion: number; readonly lastIndex: number }
    >()
    const committedUpTo = (index: number): SeenConfiguration | undefined =>
      configurations
        .filter((each) => each.index <= index && committed.at(each.index)?.term === each.term)
        .sort((one, other) => other.index - one.index)[0]

    return (node) => {
      const {
        id,
        machine: { inspect },
      } = node
      committed.observe(node)
      const { membership, logVersion, lastIndex } = inspect
      const { index, configuration } = membership
      const before = seen.get(id)
      seen.set(id, { membership, logVersion, lastIndex })
      const isAsBefore = before?.membership === membership && before.logVersion === logVersion
      // One step may append several: the newest counts.
      for (
        let laterIndex = Math.max(index, isAsBefore ? before.lastIndex : 0) + 1;
        laterIndex <= lastIndex;
        laterIndex++
      ) {
        if (inspect.entryInMemory(laterIndex)?.kind === 'configuration')
          return `${id} holds to the configuration of entry ${index}, and entry ${laterIndex} has a newer one`
      }
      if (isAsBefore) return null
      const key = String(encodeConfiguration(configuration))
      // The log has no older configuration, so `index` may be that of a snapshot.
      if (inspect.isConfigurationOldest) {
        const expected = committedUpTo(index)
        return expected === undefined || expected.key === key
          ? null
          : `${id} goes on behind ${index} without the configuration of entry ${expected.index}`
      }
      const term = inspect.termOf(index)
      if (term === undefined) return `${id} holds to a configuration of entry ${index}, which is not in its log`
      const entry = inspect.entryInMemory(index)
      if (entry !== undefined && entry.kind !== 'configuration')
        return `${id} holds to a configuration of entry ${index}, which is of kind ${entry.kind}`
      const same = configurations.find((each) => each.index === index && each.term === term)
      if (same === undefined) configurations.push({ index, term, key })
      return same !== undefined && same.key !== key
        ? `the configuration of entry ${index} is another one on ${id}`
        : null
    }
  },
)
