/** The marks that managers leave in INFO. Pure. */
import type { NodeObservation } from '#core/observation'
import { detectedManager } from '../../managers/known'
import type { Fields } from './fields'

/** A full reply of ElastiCache is in github.com/oliver006/redis_exporter/issues/597. */
export const managerIn = (info: Fields): Pick<NodeObservation, 'manager'> =>
  info.get('os') === 'Amazon ElastiCache' ? { manager: detectedManager('Amazon ElastiCache') } : {}
