/** How the members of a group may change. */
import { encodeConfiguration, type RaftMachine } from '#managed/core/raft'
import { eachStep } from '../../invariant'
import { CommittedEntries } from './committed'

/** A leader appends a configuration only where the one before is committed, and an entry of its own term. */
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
        placed: { index, configuration },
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
      // Out of a joint configuration that is committed every leader goes the same way: to its incoming half.
      if (before.isJoint && !isJoint) return null
      return inspect.termOf(committed) !== term && committed < index
        ? `${id} changes the members before it has committed an entry of its own term`
        : null
    }
  },
)

/** A configuration as the first node had it that was seen with it. */
interface Made {
  readonly index: number
  readonly term: number
  readonly key: string
}

/**
 * The configuration in force is that of the newest such entry in the log, or of the log's base, and then the one that
 * was committed last before it: one that was cut off is rolled back, and a snapshot carries the right one.
 */
export const configurationsMatchLog = eachStep<RaftMachine>(
  'Configurations Match the Log',
  'Ongaro and Ousterhout 2014, sections 6 and 7; thesis, section 4.1',
  () => {
    const committed = new CommittedEntries()
    const made: Made[] = []
    const seen = new Map<string, { readonly placed: object; readonly logVersion: number; readonly lastIndex: number }>()
    const committedUpTo = (index: number): Made | undefined =>
      made
        .filter((each) => each.index <= index && committed.at(each.index)?.term === each.term)
        .sort((one, other) => other.index - one.index)[0]

    return (node) => {
      const {
        id,
        machine: { inspect },
      } = node
      committed.look(node)
      const { placed, logVersion, lastIndex } = inspect
      const { index, configuration } = placed
      const before = seen.get(id)
      seen.set(id, { placed, logVersion, lastIndex })
      const isAsBefore = before?.placed === placed && before.logVersion === logVersion
      // One step may append several: the newest counts.
      for (let later = Math.max(index, isAsBefore ? before.lastIndex : 0) + 1; later <= lastIndex; later++) {
        if (inspect.entryInMemory(later)?.kind === 'configuration')
          return `${id} holds to the configuration of entry ${index}, and entry ${later} has a newer one`
      }
      if (isAsBefore) return null
      const key = String(encodeConfiguration(configuration))
      if (inspect.isConfigurationOldest) {
        const right = committedUpTo(index)
        return right === undefined || right.key === key
          ? null
          : `${id} goes on behind ${index} without the configuration of entry ${right.index}`
      }
      const term = inspect.termOf(index)
      if (term === undefined) return `${id} holds to a configuration of entry ${index}, which is not in its log`
      const entry = inspect.entryInMemory(index)
      if (entry !== undefined && entry.kind !== 'configuration')
        return `${id} holds to a configuration of entry ${index}, which is of kind ${entry.kind}`
      const same = made.find((each) => each.index === index && each.term === term)
      if (same === undefined) made.push({ index, term, key })
      return same !== undefined && same.key !== key
        ? `the configuration of entry ${index} is another one on ${id}`
        : null
    }
  },
)
