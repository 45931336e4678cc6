import type { Driver } from '../engine'
import { driverOf } from '../session'
import { RABBITMQ } from './description'
import { QueueGroups } from './queues'
import { NodeSession } from './session'

function ofOneNode(): Driver {
  const groups = new QueueGroups()
  return driverOf(RABBITMQ, (line) => new NodeSession(line, groups))
}

export const connect: Driver['connect'] = (...given) => ofOneNode().connect(...given)
export const examine: Driver['examine'] = (...given) => ofOneNode().examine(...given)
