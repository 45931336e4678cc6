export const CANARY = { database: 'quorate', collection: 'canary', application: 'quorate-canary' } as const

export const WRITE_COMMANDS = ['insert', 'update', 'delete', 'findAndModify', 'bulkWrite', 'commitTransaction']
