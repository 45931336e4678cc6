/** `quorate mcp`. Help and completion load this file, so the SDK is imported only when the command runs. */
import type { Command } from 'commander'
import type { Context } from '../context'
import { defineCommand } from '../define-command'
import { EXIT } from '../exit-codes'

export const mcpCommand = (version: string): Command =>
  defineCommand({
    name: 'mcp',
    description: "answer an assistant's questions, as a read-only MCP server",
    json: false,
    async run({ flags }: Context<{ readonly evidence?: true }>) {
      const { serve } = await import('./server')
      await serve({ version, dataDirectory: flags.data, sharesEvidence: flags.evidence === true })
      return { exitCode: EXIT.ok }
    },
  })
    .option('--evidence', 'also share logs, sessions and quoted lines, which then leave this machine')
    .addHelpText(
      'after',
      `
This command speaks the Model Context Protocol on standard input and output, so the assistant's client starts it.

Examples:
  $ quorate mcp
  $ quorate mcp --server https://quorate.example.com --token-file viewer.token`,
    )
