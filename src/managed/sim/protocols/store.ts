import type { Adapter } from './adapter'

/** What the adapters of all stores have in common. */
export const STORE_ADAPTER = {
  isLeaderless: true,
  epochWord: 'term',
  epochText: () => '',
  replacements: () => 0,
  isChangingMembers: () => false,
  // One disk may be lost, and its member is refilled.
  faultsMax: (members) => Math.min(1, members - 1),
  repliesNeeded: () => 1,
  supports: { membership: false, transfer: false, byzantine: false, readsAnywhere: true },
} as const satisfies Partial<Adapter>
