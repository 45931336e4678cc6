/** Theory scenario: quantum key distribution (BB84), leader election, teleportation and post-quantum TLS. */
import type { Scenario } from '../scenario'

export default {
  id: 'quantum',
  number: 37,
  chapter: 'trends',
  seed: 1,
  picture: 'quantum',
  takesSeconds: 0.1,
  title: { en: 'Quantum keys, consensus, network and security', zh: '量子分布式：密钥分发、共识、网络与安全' },
  formula: '|W⟩ = (|1000⟩ + |0100⟩ + |0010⟩ + |0001⟩) / 2',
  explanation: [
    {
      en: 'Keys (BB84). Alice sends each bit as a photon, polarised in one of two bases (pairs of directions), + or ×, chosen at random. A measurement in the other basis gives a random bit and changes the photon. Bob guesses the bases; afterwards the two compare bases, and keep the bits where he guessed right.',
      zh: '量子密钥分发（BB84）。Alice 把每个比特编码成一个光子的偏振，所用的基（一对方向）从 + 和 × 中随机选取。用另一种基测量只会得到随机的比特，还会改变光子的状态。Bob 随机猜测每个光子的基，事后两人公开核对所用的基，只保留他猜对的那些比特。',
    },
    {
      en: 'Eve has to guess too. If she measures every photon and sends it on, a quarter of the kept bits are wrong. Alice and Bob compare half of them over a public channel that Eve cannot forge. Up to 11 % errors they could correct the rest and shorten it to a secret key; above that they throw it away.',
      zh: '窃听者 Eve 同样只能猜。如果她测量每个光子再重发，保留下来的比特就有四分之一出错。Alice 和 Bob 通过 Eve 无法伪造的公开信道比对其中一半。误码率不超过 11% 时，可以对其余比特纠错并压缩成安全的密钥；超过就丢弃。',
    },
    {
      en: 'Consensus, here on a leader. Four members have one qubit (quantum bit) each. The qubits are entangled in the W state of the formula: their results depend on each other. Each member measures its own. Exactly one sees 1 and leads, without a message. Among members that are all alike, no classical protocol does that for certain in a bounded time: their coins may keep falling the same way. The state must be handed out beforehand.',
      zh: '量子共识，这里指选出领导者。四个节点各持一个量子比特，它们处于公式中的纠缠态（W 态），测量结果彼此关联。各节点测量自己的那一个。恰好有一个节点测得 1，它就是领导者，无需任何消息。在完全相同的匿名节点之间，没有经典协议能在有界时间内确保做到这一点：它们抛硬币的结果可能一直相同。不过 W 态必须事先分发好。',
    },
    {
      en: 'Network. An unknown qubit cannot be copied, so a relay cannot amplify it. The relay joins two entangled pairs into one, and Alice teleports the qubit with that pair and two ordinary bits. Fidelity is the chance that it passes a test for the original state. Just measuring it and telling Bob reaches 2/3, so a relay has to beat that.',
      zh: '量子网络。未知的量子比特无法克隆，所以中继不能放大它。中继把两对纠缠粒子接成一对（纠缠交换），Alice 再用这一对和两个经典比特完成隐形传态。保真度是收到的量子比特通过“是否为原状态”检验的概率。直接测量再把结果告诉 Bob 就能达到 2/3，中继必须超过这个值才有意义。',
    },
    {
      en: 'Security. A large quantum computer would break the key exchange X25519, also in traffic that is recorded today. X25519MLKEM768 adds ML-KEM, for which no such attack is known, and runs on ordinary computers. The three experiments are drawn from tables of probabilities; these two TLS handshakes are real.',
      zh: '量子安全。大型量子计算机能够破解 X25519 密钥交换，今天被记录下来的流量也不例外。X25519MLKEM768 加入了目前没有已知量子攻击能破解的 ML-KEM，在普通计算机上就能运行。前三个实验按概率表抽样，这两次 TLS 握手则是真实的。',
    },
  ],
  source:
    'Bennett and Brassard, Quantum Cryptography: Public Key Distribution and Coin Tossing, 1984; Shor and Preskill, Simple Proof of Security of the BB84 Quantum Key Distribution Protocol, 2000; ' +
    'D’Hondt and Panangaden, The Computational Power of the W and GHZ States, 2006; Bennett and others, Teleporting an Unknown Quantum State via Dual Classical and Einstein-Podolsky-Rosen Channels, 1993; ' +
    'Massar and Popescu, Optimal Extraction of Information from Finite Quantum Ensembles, 1995; NIST, FIPS 203, 2024',
  guess: {
    question: {
      en: 'Nobody listens. Bob guesses the basis of each photon. Of the bits where he guessed right, how many are wrong?',
      zh: '没有人窃听。Bob 随机猜测每个光子的基。在他猜对基的那些比特中，有多少是错的？',
    },
    options: [
      { en: 'None', zh: '一个也没有' },
      { en: 'A quarter', zh: '四分之一' },
      { en: 'Half', zh: '一半' },
    ],
    answer: 0,
  },
  assumptions: [
    {
      kind: 'slider',
      id: 'intercepted',
      value: 0,
      min: 0,
      max: 100,
      step: 5,
      unit: '%',
      label: { en: 'Photons that Eve measures', zh: 'Eve 测量的光子比例' },
    },
    {
      kind: 'switch',
      id: 'entangled',
      value: true,
      label: { en: 'The qubits of the members are entangled', zh: '各节点的量子比特处于纠缠态' },
      hint: {
        en: 'If off: each measures 1 by itself, with a chance of 1/4.',
        zh: '关闭后，每个节点各自以 1/4 的概率测得 1。',
      },
    },
    {
      kind: 'slider',
      id: 'noise',
      value: 0,
      min: 0,
      max: 100,
      step: 5,
      unit: '%',
      label: { en: 'Qubits that the relay turns into noise', zh: '被中继变成噪声的量子比特比例' },
    },
  ],
  runs: {
    kind: 'quantum',
    title: { en: 'Three experiments, and a real connection', zh: '三个实验和一条真实连接' },
    setup: {
      photons: 2_000,
      interceptedShare: { $: 'intercepted', times: 0.01 },
      elections: 1_000,
      state: { $: 'entangled', on: 'entangled', off: 'separate' },
      qubits: 2_000,
      noiseShare: { $: 'noise', times: 0.01 },
    },
  },
  holds: {
    says: {
      en: 'Both keys are equal, each election has one leader, and each qubit arrives as it was.',
      zh: '双方的密钥相同，每次选举恰有一个领导者，每个量子比特都原样到达。',
    },
  },
  breaks: {
    without: 'intercepted',
    called: { en: 'Nobody measures the photons on their way', zh: '途中没有人测量光子' },
    settings: { intercepted: 100 },
    runsMax: 3,
    says: {
      en: 'Eve measures every photon: a quarter of the bits are wrong, and the key is thrown away.',
      zh: 'Eve 测量每个光子：四分之一的比特出错，密钥被丢弃。',
    },
  },
} satisfies Scenario
