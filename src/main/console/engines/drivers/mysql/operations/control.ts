/** The connections of an operation to one server. */
import type { Context, Step } from '../../../../operations/verb'
import { MemberConnection } from '../../../connection/member-connection'
import type { ControlConfig } from '../../../engine'
import { Client } from '../../mariadb/connection'
import { MariadbControl } from '../../mariadb/operations/control'
import { DIALECT } from '../dialect'

export type MysqlContext = Context<MysqlControl>
export type MysqlStep = Step<MysqlControl>

export class MysqlControl extends MariadbControl {
  readonly #access: ControlConfig

  constructor(endpoint: string, access: ControlConfig) {
    super(endpoint, access, DIALECT)
    this.#access = access
  }

  /** Throws unless the server accepts the replication login from the console's host. */
  async tryReplicationLogin(): Promise<void> {
    const connection = new MemberConnection(this.endpoint, { ...this.#access, auth: this.replication })
    const client = new Client(connection, DIALECT)
    try {
      await client.logIn()
    } finally {
      client.close()
      connection.close()
    }
  }
}
