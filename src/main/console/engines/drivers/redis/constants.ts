/** The user of a server without ACLs. */
export const DEFAULT_USER = 'default'

/** The canary's key, its hash slot in a cluster, and the name of its connection. */
export const CANARY = { key: 'quorate:canary', slot: 6_534, clientName: 'quorate-canary' } as const
