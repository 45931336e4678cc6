/** `quorate unlock`: gives the running console the passphrase of its stored passwords. */
import type { Command } from 'commander'
import { fail, ok, type Result } from '#core/base'
import { processTerminal } from '../terminal/prompts'
import type { Context } from './context'
import { defineCommand } from './define-command'
import { EXIT } from './exit-codes'
import { failed, printed } from './outcome'
import { readPassword } from './password-file'

interface Flags {
  readonly new?: boolean
  readonly discard?: boolean
  readonly passphraseFile?: string
}

async function readPassphrase(flags: Flags): Promise<Result<string>> {
  const read = await readPassword(flags.passphraseFile)
  if (!read.ok) return read
  if (read.value !== undefined) return ok(read.value)
  const terminal = processTerminal()
  const ask = (text: string) => terminal.prompt(text, { isVisible: false, signal: new AbortController().signal })
  const typed = terminal.answers ? await ask('Passphrase: ') : null
  if (typed === null)
    return fail('usage', 'No passphrase was given.', 'Enter the passphrase in a terminal, or use --passphrase-file.')
  return flags.new && (await ask('Repeat the passphrase: ')) !== typed
    ? fail('usage', 'The passphrases do not match.')
    : ok(typed)
}

export const unlockCommand = (): Command =>
  defineCommand({
    name: 'unlock',
    description: 'unlock the saved passwords, or protect them with a passphrase',
    remote: false,
    json: false,
    async run({ flags, call }: Context<Flags>) {
      const status = await call('system.status', {})
      if (flags.new && status.passphrase === 'locked' && !flags.discard)
        return failed({
          code: 'usage',
          message: 'Setting a new passphrase would discard the locked passwords.',
          hint: 'Unlock the passwords first, or add --discard.',
        })
      const passphrase = await readPassphrase(flags)
      if (!passphrase.ok) return failed(passphrase.error)
      await call(flags.new ? 'secrets.setPassphrase' : 'secrets.unlock', { passphrase: passphrase.value })
      const missing = (await call('secrets.missing', {})).map(
        ({ name, keys }) => `Still missing for ${name}: ${keys.join(', ')}`,
      )
      return printed(
        [flags.new ? 'The passphrase is set.' : 'The passwords are unlocked.', ...missing].join('\n'),
        EXIT.ok,
      )
    },
  })
    .option('--new', 'set or change the passphrase')
    .option('--discard', 'with --new: discard the passwords protected by a forgotten passphrase')
    .option('--passphrase-file <file>', 'file containing the passphrase; default: ask')
