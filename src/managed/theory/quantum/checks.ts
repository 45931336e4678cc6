/** Checks the three quantum experiments: BB84 key distribution, leader election with a W state, and teleportation. */
import { findingOf } from '../checks'
import { fail, pass, labels, trace, undecided, type CheckResult } from '../checks/observed'
import type { Finding, Step } from '../finding'
import type { Photon, Polarised, QuantumRecord } from './experiments'
import { CLASSICAL_FIDELITY, electionStatistics, ERROR_RATE_MAX, isWrong, keyStatistics } from './statistics'

/** With three degrees of freedom, fair elections exceed this once in 10^12 runs, and there are far fewer seeds. */
const CHI_SQUARE_MAX = 60

const untimedStep = (en: string, zh: string): Step => ({ atMs: null, text: { en, zh } })
const percent = (share: number): string => String(Math.round(1_000 * share) / 10)
const basis = ({ axis }: Polarised): string => (axis === 'z' ? '+' : '×')

function traceOf({ alice, eve, bob }: Photon, number: number): readonly Step[] {
  return [
    untimedStep(
      `Alice sends photon ${number}: bit ${alice.bit} in the basis ${basis(alice)}.`,
      `Alice 发出第 ${number} 个光子：用 ${basis(alice)} 基编码比特 ${alice.bit}。`,
    ),
    ...(eve
      ? [
          untimedStep(
            `Eve measures it in the basis ${basis(eve)}, and sends on what she saw.`,
            `Eve 用 ${basis(eve)} 基测量，再按测得的结果重发。`,
          ),
        ]
      : []),
    untimedStep(
      `Bob measures in Alice's basis ${basis(bob)}, and yet reads ${bob.bit}.`,
      `Bob 用了与 Alice 相同的 ${basis(bob)} 基，却读到 ${bob.bit}。`,
    ),
  ]
}

function sharesKey({ photons }: QuantumRecord): CheckResult {
  const { compared, errors, errorRate, keyBits, differing } = keyStatistics(photons)
  if (compared === 0) return undecided('no bits were compared', '没有比对任何比特')
  const [rate, limit] = [percent(errorRate), percent(ERROR_RATE_MAX)]
  const first = photons.find((photon) => photon.use === 'compared' && isWrong(photon))
  if (first && errorRate > ERROR_RATE_MAX) {
    return fail(
      `${errors} of ${compared} compared bits differ (${rate} %, over ${limit} %), so Alice and Bob throw the key away`,
      `比对的 ${compared} 个比特中有 ${errors} 个不同（${rate}%，超过 ${limit}%），Alice 和 Bob 只能丢弃密钥`,
      trace(traceOf(first, photons.indexOf(first) + 1)),
    )
  }
  if (errors + differing === 0)
    return pass(`Alice and Bob have the same key of ${keyBits} bits`, `Alice 和 Bob 得到了相同的 ${keyBits} 比特密钥`)
  return pass(
    `the error rate of ${rate} % is within ${limit} %, so a secret key can still be distilled from the ${keyBits} bits, of which ${differing} differ`,
    `误码率 ${rate}% 未超过 ${limit}%，仍可从 ${keyBits} 个比特（其中 ${differing} 个不同）中提取出安全的密钥`,
  )
}

function electsOne({ elections }: QuantumRecord): CheckResult {
  const all = elections.length
  if (all === 0) return undecided('there was no election', '没有进行选举')
  const { wins, none, several, chiSquare } = electionStatistics(elections)
  if (none + several > 0) {
    const at = elections.findIndex((leaders) => leaders.length !== 1)
    const names = elections[at]?.map((member) => `n${member + 1}`) ?? []
    return fail(
      `of ${all} elections, ${none} had no leader and ${several} had several`,
      `${all} 次选举中，${none} 次没有领导者，${several} 次有多个领导者`,
      trace([
        names.length === 0
          ? untimedStep(`In election ${at + 1}, all members measure 0.`, `第 ${at + 1} 次选举中，所有节点都测得 0。`)
          : untimedStep(
              `In election ${at + 1}, ${names.join(' and ')} measure 1.`,
              `第 ${at + 1} 次选举中，${names.join('、')} 都测得 1。`,
            ),
      ]),
    )
  }
  const chi = chiSquare.toFixed(1)
  if (chiSquare <= CHI_SQUARE_MAX)
    return pass(
      `each of ${all} elections had one leader, in fair shares (χ² = ${chi})`,
      `${all} 次选举每次恰有一个领导者，且机会均等（χ² = ${chi}）`,
    )
  return fail(
    `the members do not win equally often (χ² = ${chi})`,
    `各节点当选的机会不均等（χ² = ${chi}）`,
    trace([untimedStep(`They won ${wins.join(', ')} times.`, `它们分别当选 ${wins.join('、')} 次。`)]),
  )
}

function beatsCopying({ relay: { qubits, teleported, copied } }: QuantumRecord): CheckResult {
  if (qubits === 0) return undecided('no qubit was sent', '没有发送量子比特')
  const fidelity = (teleported / qubits).toFixed(3)
  if (teleported / qubits > CLASSICAL_FIDELITY)
    return pass(`teleportation has a fidelity of ${fidelity}, above 2/3`, `隐形传态的保真度为 ${fidelity}，高于 2/3`)
  return fail(
    `teleportation has a fidelity of ${fidelity}, and measuring and copying reaches 2/3`,
    `隐形传态的保真度只有 ${fidelity}，而测量后复制就能达到 2/3`,
    trace([
      untimedStep(
        `${teleported} of ${qubits} teleported qubits pass Bob's test.`,
        `隐形传态的 ${qubits} 个量子比特中，${teleported} 个通过了 Bob 的检验。`,
      ),
      untimedStep(
        `${copied} pass if Alice just measures them and tells Bob the result.`,
        `如果 Alice 直接测量并把结果告诉 Bob，则有 ${copied} 个通过。`,
      ),
    ]),
  )
}

export const checkQuantum = (record: QuantumRecord): readonly Finding[] => [
  findingOf('shares-key', 0, sharesKey(record), labels('key kept', '密钥可用', 'key thrown away', '密钥被丢弃')),
  findingOf(
    'elects-one',
    0,
    electsOne(record),
    labels('one leader, fairly', '公平选出一个领导者', 'election fails', '选举失败'),
  ),
  findingOf(
    'beats-copying',
    0,
    beatsCopying(record),
    labels('better than copying', '优于测量后复制', 'no better than copying', '不如测量后复制'),
  ),
]
