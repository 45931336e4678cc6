/** Keeps the server's certificate current, and reports one that expires or cannot be renewed. */
import { isDeepStrictEqual } from 'node:util'
import { textOf } from '#core/base'
import { certificateFault, describeCertificate } from '#console/platform/system/certificate'
import type { ConsoleService } from '#console/service'
import type { Log } from '#contract/ports'
import type { Certificate } from '../listening'
import type { Endpoint } from './endpoint'
import { readCertificate } from './settings'

const CHECK_INTERVAL_MS = 5_000
const [EXPIRY, UNUSABLE] = ['server-certificate', 'server-certificate-unusable']

type Files = NonNullable<Endpoint['tls']>

interface WatcherPorts {
  readonly console: Pick<ConsoleService, 'notices' | 'setCertificate'>
  readonly use: (certificate: Certificate) => void
  readonly log: Log
}

export class CertificateWatcher {
  readonly #ports: WatcherPorts
  readonly #timer: NodeJS.Timeout
  #files: Files
  #inUse: Certificate
  #hasFailed = false
  #checked = Promise.resolve()

  constructor(files: Files, inUse: Certificate, ports: WatcherPorts) {
    this.#ports = ports
    this.#files = files
    this.#inUse = inUse
    this.#timer = setInterval(() => void this.#enqueue(false), CHECK_INTERVAL_MS).unref()
    this.#reportExpiry()
  }

  /** Reads the files now. A reload may have named others. */
  reload(files: Files | null): Promise<void> {
    this.#files = files ?? this.#files
    return this.#enqueue(true)
  }

  close(): void {
    clearInterval(this.#timer)
  }

  #enqueue(isAsked: boolean): Promise<void> {
    return (this.#checked = this.#checked.then(() => this.#check(isAsked)))
  }

  async #check(isAsked: boolean): Promise<void> {
    const [{ console, use, log }, file] = [this.#ports, this.#files.certFile]
    const read = await readCertificate(this.#files)
    if (read.ok) {
      const isNew = !isDeepStrictEqual(read.value, this.#inUse)
      if (isNew || isAsked) use((this.#inUse = read.value))
      if (isNew) log.info(`The new certificate in ${file} is in use.`)
      console.notices.withdraw(UNUSABLE)
    } else if (isAsked || this.#hasFailed) {
      // A renewal writes two files, so a single check may fall between them.
      console.notices.raise(
        UNUSABLE,
        'warning',
        `notice.${UNUSABLE}`,
        { file, reason: textOf(read.error, 'message') },
        false,
      )
    }
    this.#hasFailed = !read.ok
    this.#reportExpiry()
  }

  #reportExpiry(): void {
    const { console } = this.#ports
    const described = describeCertificate(this.#files.certFile, this.#inUse.cert)
    const fault = certificateFault(described, Date.now())
    console.setCertificate(described)
    if (fault === null) console.notices.withdraw(EXPIRY)
    else console.notices.raise(EXPIRY, fault.severity, fault.sentence.key, fault.sentence.parameters, false)
  }
}
