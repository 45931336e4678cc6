import type { Adapter } from './adapter'

/** The adapter fields that all leaderless protocols share. */
export const LEADERLESS_ADAPTER = {
  isLeaderless: true,
  epochWord: 'term',
  epochText: () => '',
  replacements: () => 0,
  isChangingMembers: () => false,
  // One disk may be lost; its member is then rebuilt.
  faultsMax: (members) => Math.min(1, members - 1),
  repliesNeeded: () => 1,
  supports: { membership: false, transfer: false, byzantine: false, readsAnywhere: true },
} as const satisfies Partial<Adapter>
