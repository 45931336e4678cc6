export const CANARY = { database: 'quorate', collection: 'canary' } as const
