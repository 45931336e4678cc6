/** An SSH connection from this process to one host, held while a command needs it. */
import { openConnectionPool, removeStaleTunnels, Tunnels } from '../ssh'
import { createTerminalPrompts } from './ssh-prompts'
import { failed, type Outcome } from './outcome'
import type { SshFlags } from './ssh-options'

/** Connects to the host first, and fails if it is unreachable, because nothing behind it is reachable then. */
export async function withSshTunnels(
  host: string,
  {
    sshConfig,
    acceptNew = false,
    allowCommands = false,
  }: Pick<SshFlags, 'acceptNew' | 'allowCommands'> & { readonly sshConfig?: string | undefined },
  dataDirectory: string | undefined,
  use: (tunnels: Tunnels) => Promise<Outcome>,
): Promise<Outcome> {
  removeStaleTunnels()
  const network = openConnectionPool({
    config: sshConfig ?? null,
    questions: createTerminalPrompts(allowCommands, dataDirectory),
    acceptNew,
  })
  try {
    const tunnels = new Tunnels(network, host)
    const connected = await tunnels.connectHost()
    return connected.ok ? await use(tunnels) : failed(connected.error)
  } finally {
    network.close()
  }
}
