/** A connection of this process to one host, for as long as a command needs it. */
import { openNetwork, removeDeadTunnels, Tunnels } from '../ssh'
import { questionsHere } from './attend'
import { failed, type Outcome } from './outcome'
import type { GivenSshOptions } from './ssh-options'

/** The host is connected to first: if it is not reached, nothing behind it is. */
export async function throughHost(
  host: string,
  {
    sshConfig,
    acceptNew = false,
    allowCommands = false,
  }: Pick<GivenSshOptions, 'acceptNew' | 'allowCommands'> & { readonly sshConfig?: string | undefined },
  dataDirectory: string | undefined,
  use: (tunnels: Tunnels) => Promise<Outcome>,
): Promise<Outcome> {
  removeDeadTunnels()
  const network = openNetwork({
    config: sshConfig ?? null,
    questions: questionsHere(allowCommands, dataDirectory),
    acceptNew,
  })
  try {
    const tunnels = new Tunnels(network, host)
    const reached = await tunnels.reach()
    return reached.ok ? await use(tunnels) : failed(reached.error)
  } finally {
    network.close()
  }
}
