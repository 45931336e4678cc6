/** `quorate data session list|delete`. Neither needs a console. */
import { Command } from 'commander'
import { dataOption, jsonOption } from '../../flags'
import { EXIT } from '../../exit-codes'
import { failed, printed, type Outcome, type Finish } from '../../outcome'
import { formatTable } from '../../columns'
import { positionJson, SessionStore } from './session-store'

interface Options {
  readonly data: string
}

async function list(sessionStore: SessionStore): Promise<Outcome> {
  const sessions = []
  for (const name of await sessionStore.names()) {
    const opened = await sessionStore.open(name)
    if (!opened.ok) sessions.push({ name, damaged: true, cluster: null, usedAtMs: null, position: null })
    else if (opened.value.home !== null)
      sessions.push({
        name,
        damaged: false,
        cluster: opened.value.home.cluster,
        usedAtMs: opened.value.usedAtMs,
        position: positionJson(opened.value.positions.seen),
      })
  }
  const rows = sessions.map(({ name, cluster, usedAtMs }) =>
    cluster === null ? [name, '(damaged)', ''] : [name, cluster.name, new Date(usedAtMs).toISOString()],
  )
  return printed(
    rows.length === 0
      ? 'There are no sessions. Use --session NAME to start one.'
      : formatTable([['SESSION', 'CLUSTER', 'LAST USED'], ...rows]),
    EXIT.ok,
    { sessions },
  )
}

export function sessionCommand(defaultDirectory: string, finish: Finish): Command {
  const session = new Command('session').description('list and delete client sessions')
  const subcommand = (name: string, description: string): Command =>
    session.command(name).description(description).addOption(jsonOption()).addOption(dataOption(defaultDirectory))
  subcommand('list', 'list the sessions with their clusters').action(async ({ data }: Options) => {
    finish(await list(new SessionStore(data)))
  })
  subcommand('delete', 'forget what a session has written and seen; the data is not deleted')
    .argument('<name>')
    .action(async (name: string, { data }: Options) => {
      const deleted = await new SessionStore(data).delete(name)
      finish(deleted.ok ? printed(`Session ${name} was deleted.`, EXIT.ok, { deleted: name }) : failed(deleted.error))
    })
  return session
}
