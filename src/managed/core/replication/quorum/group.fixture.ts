/** An in-memory quorum group for tests, by default with majority quorums and last-write-wins. */
import { LeaderlessGroup } from '../keys/group.fixture'
import { QuorumMachine } from './machine'
import type { QuorumOptions } from './member'

export { IDS } from '../keys/group.fixture'

export class Group extends LeaderlessGroup<QuorumMachine> {
  constructor(options: Partial<QuorumOptions> = {}) {
    super((config, out) => new QuorumMachine(config, out, { read: 0, write: 0, conflicts: 'last-write', ...options }))
  }
}
