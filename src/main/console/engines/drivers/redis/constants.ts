/** The user of a server without ACLs. */
export const DEFAULT_USER = 'default'

/** The canary's key, and its hash slot in a cluster. */
export const CANARY = { key: 'quorate:canary', slot: 6_534 } as const
