/** Handlers of contract/hosts.ts. */
import { fail, ok, t } from '#core/base'
import type { hostsContract } from '#contract/hosts'
import { isLocalUser, type Handlers } from '#wire/handlers'
import { listHosts } from '#main/ssh'
import type { PromptBroker } from './prompts'
import { findHost, type UsedHosts } from './used-hosts'
import type { ConnectionTraces } from './connection-traces'

export function hostHandlers({
  prompts,
  traces,
  used,
}: {
  readonly prompts: PromptBroker
  readonly traces: ConnectionTraces
  readonly used: UsedHosts
}): Handlers<typeof hostsContract> {
  return {
    'hosts.list': async ({ sshConfig: configFile = null }) => {
      const names = await listHosts({ configFile })
      return names.ok ? ok(await Promise.all(names.value.map((name) => findHost(name, configFile)))) : names
    },
    'hosts.watch': (_input, sink) => ok(traces.watch((each) => sink.push(each))),
    'hosts.used': (_input, sink) => ok(used.watch((each) => sink.push(each))),
    'hosts.retry': (host) => {
      prompts.clearRefusals()
      return used.retry(host) ? ok(null) : fail('not-found', t`None of this console’s clusters uses ${host.name}.`)
    },
    'hosts.questions': (_input, sink) => ok(prompts.watch((questions) => sink.push(questions))),
    'hosts.answer': ({ questionId, answer, keep }, { caller }) => {
      if (answer !== null && !isLocalUser(caller) && prompts.allowsCommands(questionId))
        return fail(
          'forbidden',
          t`A signed-in user cannot allow commands on the server.`,
          t`To allow commands, use --allow-commands on the server’s command line.`,
        )
      return prompts.answer(questionId, answer, keep)
        ? ok(null)
        : fail('not-found', t`This prompt has already been answered, or has timed out.`)
    },
  }
}
