import { once } from 'node:events'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'

export interface ProviderOptions {
  readonly port: number
  readonly client: { readonly id: string; readonly secret: string; readonly callback: string }
  /** The groups of each account. */
  readonly accounts: Readonly<Record<string, readonly string[]>>
}

/** Starts an OpenID provider on 127.0.0.1, whose sign-in page has a link for each account. Returns what stops it. */
export async function startIdentityProvider({ port, client, accounts }: ProviderOptions): Promise<() => void> {
  const { default: Provider } = await import('oidc-provider')
  const provider = new Provider(`http://127.0.0.1:${port}`, {
    clients: [{ client_id: client.id, client_secret: client.secret, redirect_uris: [client.callback] }],
    claims: { profile: ['preferred_username'], groups: ['groups'] },
    pkce: { required: () => true },
    // Its own pages load fonts from the internet.
    features: { devInteractions: { enabled: false } },
    findAccount: (_context: unknown, accountId: string) => ({
      accountId,
      claims: () => ({ sub: accountId, preferred_username: `${accountId}@example.org`, groups: accounts[accountId] }),
    }),
  })
  const interact = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const accountId = request.url?.split('?')[1]
    if (accountId === undefined) {
      const links = [...Object.keys(accounts), 'cancel'].map((name) => `<a href="?${name}">${name}</a>`)
      return void response.setHeader('Content-Type', 'text/html').end(links.join(' '))
    }
    if (accountId === 'cancel') return provider.interactionFinished(request, response, { error: 'access_denied' })
    const grant = new provider.Grant({ accountId, clientId: client.id })
    grant.addOIDCScope('openid profile groups')
    await provider.interactionFinished(request, response, {
      login: { accountId },
      consent: { grantId: await grant.save() },
    })
  }
  const serve = provider.callback()
  const server = createServer((request, response) =>
    request.url?.startsWith('/interaction/') ? void interact(request, response) : serve(request, response),
  )
  await once(server.listen(port, '127.0.0.1'), 'listening')
  return () => server.close().closeAllConnections()
}
