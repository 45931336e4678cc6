/** The canary's write: one upsert of one document, with the set's default write concern, as applications send it. */
import * as v from 'valibot'
import { t, TextError } from '#core/base'
import { MemberConnection } from '../../connection/member-connection'
import type { Driver } from '../../engine'
import { Client, CODES, CommandError, isFatal } from './client'
import { CANARY } from './constants'
import { logIn } from './login'

const WRITE = {
  update: CANARY.collection,
  updates: [{ q: { _id: 1 }, u: { $currentDate: { writtenAt: true } }, upsert: true }],
}
/** Errors with which a primary rejects writes. The others concern the login, or mean that it has stepped down. */
const WRITE_REJECTION_CODES = Object.values({
  LockTimeout: 24,
  WriteConcernTimeout: 64,
  UnknownReplWriteConcern: 79,
  UnsatisfiableWriteConcern: 100,
  TemporarilyUnavailable: 365,
  UserWritesBlocked: 371,
  OutOfDiskSpace: 14_031,
})

const failure = v.object({ code: v.number(), errmsg: v.optional(v.string()) })
const replySchema = v.object({ writeErrors: v.optional(v.array(failure)), writeConcernError: v.optional(failure) })

/** The name tells the canary from the clients. It writes without one too. */
async function logInByName(client: Client): Promise<void> {
  const metadata = {
    application: { name: CANARY.application },
    driver: { name: 'quorate', version: '1' },
    os: { type: process.platform },
  }
  await client.command({ hello: 1, client: metadata }).catch((error: unknown) => {
    if (isFatal(error)) throw error
  })
  await logIn(client)
}

export const openCanary: NonNullable<Driver['openCanary']> = async ({ endpoint }, access) => {
  const connection = new MemberConnection(endpoint, { ...access, mayChange: true })
  const client = new Client(connection)
  await logInByName(client).catch((error: unknown) => {
    connection.close()
    throw error
  })
  return {
    async write() {
      connection.resetByteCount()
      try {
        const { writeErrors, writeConcernError } = v.parse(replySchema, await client.command(WRITE, CANARY.database))
        const failed = writeErrors?.[0] ?? writeConcernError
        if (failed !== undefined) throw new CommandError(failed)
        return null
      } catch (error) {
        if (!(error instanceof CommandError)) throw error
        if (WRITE_REJECTION_CODES.includes(error.serverCode)) return error.message
        if (error.serverCode !== CODES.unauthorized) throw error
        const target = `${CANARY.database}.${CANARY.collection}`
        throw new TextError(t`The canary needs a login with the insert and update actions on ${target}.`, {
          cause: error,
        })
      }
    },
    close: () => connection.close(),
  }
}
