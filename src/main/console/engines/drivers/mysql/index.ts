/** The MySQL driver. It shares its connection, and what both engines report alike, with MariaDB's. */
import { createSessionDriver } from '../../polling/session'
import { canaryOf } from '../mysql-family/canary'
import { entryProbeOf } from '../mysql-family/entry-probe'
import { MYSQL } from './description'
import { DIALECT } from './dialect'
import { MysqlSession } from './session'

export const { connect, testConnection } = createSessionDriver(MYSQL, (connection) => new MysqlSession(connection))
export const openCanary = canaryOf(DIALECT)
export const entryProbe = entryProbeOf(DIALECT)
