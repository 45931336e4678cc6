/** An SSH connection from this process to one host, held while a command needs it. */
import { ok, type Result } from '../../core/base'
import { openConnectionPool, removeStaleTunnels, Tunnels } from '../ssh'
import { createTerminalPrompts } from './ssh-prompts'
import { failed, type Outcome } from './outcome'
import type { SshFlags } from './ssh-options'

type TunnelOptions = Pick<SshFlags, 'acceptNew' | 'allowCommands'> & { readonly sshConfig?: string | undefined }

/** Connects to the host first, and fails if it is unreachable, because nothing behind it is reachable then. */
export async function useSshTunnels<Value>(
  host: string,
  { sshConfig, acceptNew = false, allowCommands = false }: TunnelOptions,
  dataDirectory: string | undefined,
  use: (tunnels: Tunnels) => Promise<Result<Value>>,
): Promise<Result<Value>> {
  removeStaleTunnels()
  const network = openConnectionPool({
    config: sshConfig ?? null,
    questions: createTerminalPrompts(allowCommands, dataDirectory),
    acceptNew,
  })
  try {
    const tunnels = new Tunnels(network, host)
    const connected = await tunnels.connectHost()
    return connected.ok ? await use(tunnels) : connected
  } finally {
    network.close()
  }
}

/** The same, for work that ends in the outcome of a command. */
export async function withSshTunnels(
  host: string,
  options: TunnelOptions,
  dataDirectory: string | undefined,
  use: (tunnels: Tunnels) => Promise<Outcome>,
): Promise<Outcome> {
  const result = await useSshTunnels(host, options, dataDirectory, async (tunnels) => ok(await use(tunnels)))
  return result.ok ? result.value : failed(result.error)
}
