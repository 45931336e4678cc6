/** What connection errors say about the engine. It is apart from the description, which imports the operations. */
export const IDENTITY = { id: 'nats', name: 'NATS', tls: { scheme: 'tls' }, defaultPort: 4222 } as const
