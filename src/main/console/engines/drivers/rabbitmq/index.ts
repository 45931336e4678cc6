import type { Driver } from '../../engine'
import { createSessionDriver } from '../../polling/session'
import { RABBITMQ } from './description'
import { QueueGroups } from './queue-groups'
import { NodeSession } from './session'

function createNodeDriver(): Driver {
  const groups = new QueueGroups()
  return createSessionDriver(RABBITMQ, (connection) => new NodeSession(connection, groups))
}

export const connect: Driver['connect'] = (...args) => createNodeDriver().connect(...args)
export const testConnection: Driver['testConnection'] = (...args) => createNodeDriver().testConnection(...args)
