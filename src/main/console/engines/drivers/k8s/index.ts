/** The API servers of a Kubernetes context, and the leases that they store. */
import { placeholderEndpoint } from '#contract/engines'
import { createSessionDriver } from '../../polling/session'
import { ContextSession } from './context-session'
import { KUBERNETES } from './description'
import { ServerSession } from './server-session'

export const { connect, testConnection } = createSessionDriver(KUBERNETES, (connection) =>
  connection.endpoint === placeholderEndpoint(KUBERNETES, connection.access.options)
    ? new ContextSession(connection)
    : new ServerSession(connection),
)
