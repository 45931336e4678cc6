/** Sessions of root at a MySQL or MariaDB server, which keep their locks until `end`. */
import { createConnection, type Connection } from 'mysql2/promise'

export class Sessions {
  readonly #open: Connection[] = []

  async hold(socketPath: string, statements: string): Promise<Connection> {
    const connectAttributes = { program_name: 'reports' }
    const session = await createConnection({ socketPath, user: 'root', multipleStatements: true, connectAttributes })
    this.#open.push(session.on('error', () => undefined))
    await session.query(statements)
    return session
  }

  /** Sends a statement from each of `count` sessions, and waits for none. */
  async send(socketPath: string, statement: string, count = 1): Promise<void> {
    for (let i = 0; i < count; i += 1)
      void (await this.hold(socketPath, 'DO 1')).query(statement).catch(() => undefined)
  }

  readonly end = async (): Promise<void> => {
    for (const session of this.#open.splice(0)) session.destroy()
  }
}
