import { createSessionDriver } from '../../polling/session'
import { OPENSEARCH } from './description'
import { NodeSession } from './session'

export const { connect, testConnection } = createSessionDriver(OPENSEARCH, (connection) => new NodeSession(connection))
