/**
 * Theory scenario: quantum key distribution (BB84), leader election, teleportation and post-quantum TLS.
 *
 * `{ $: id }` is a placeholder, filled in from the user's setting of the entry in `assumptions` with that id.
 * `takesSeconds` estimates the real time of a run. `holds` runs with the defaults; `breaks` removes one assumption.
 */
import { t } from '#core/base'
import type { Scenario } from '../scenario'

export default {
  id: 'quantum',
  number: 37,
  chapter: 'trends',
  seed: 1,
  picture: 'quantum',
  takesSeconds: 0.1,
  title: t`Quantum keys, consensus, network and security`,
  formula: '|W⟩ = (|1000⟩ + |0100⟩ + |0010⟩ + |0001⟩) / 2',
  explanation: [
    t`Keys (BB84). Alice sends each bit as a photon, polarised in one of two bases (pairs of directions), + or ×, chosen at random. A measurement in the other basis gives a random bit and changes the photon. Bob guesses the bases; afterwards the two compare bases, and keep the bits where he guessed right.`,
    t`Eve has to guess too. If she measures every photon and sends it on, a quarter of the kept bits are wrong. Alice and Bob compare half of them over a public channel that Eve cannot forge. Up to 11 % errors they could correct the rest and shorten it to a secret key; above that they throw it away.`,
    t`Consensus, here on a leader. Four members have one qubit (quantum bit) each. The qubits are entangled in the W state of the formula: their results depend on each other. Each member measures its own. Exactly one sees 1 and leads, without a message. Among members that are all alike, no classical protocol does that for certain in a bounded time: their coins may keep falling the same way. The state must be handed out beforehand.`,
    t`Network. An unknown qubit cannot be copied, so a relay cannot amplify it. The relay joins two entangled pairs into one, and Alice teleports the qubit with that pair and two ordinary bits. Fidelity is the chance that it passes a test for the original state. Just measuring it and telling Bob reaches 2/3, so a relay has to beat that.`,
    t`Security. A large quantum computer would break the key exchange X25519, also in traffic that is recorded today. X25519MLKEM768 adds ML-KEM, for which no such attack is known, and runs on ordinary computers. The three experiments are drawn from tables of probabilities; these two TLS handshakes are real.`,
  ],
  source:
    'Bennett and Brassard, Quantum Cryptography: Public Key Distribution and Coin Tossing, 1984; Shor and Preskill, Simple Proof of Security of the BB84 Quantum Key Distribution Protocol, 2000; ' +
    'D’Hondt and Panangaden, The Computational Power of the W and GHZ States, 2006; Bennett and others, Teleporting an Unknown Quantum State via Dual Classical and Einstein-Podolsky-Rosen Channels, 1993; ' +
    'Massar and Popescu, Optimal Extraction of Information from Finite Quantum Ensembles, 1995; NIST, FIPS 203, 2024',
  guess: {
    question: t`Nobody listens. Bob guesses the basis of each photon. Of the bits where he guessed right, how many are wrong?`,
    options: [t.context('theory')`None`, t`A quarter`, t`Half`],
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
      label: t`Photons that Eve measures`,
    },
    {
      kind: 'switch',
      id: 'entangled',
      value: true,
      label: t`The qubits of the members are entangled`,
      hint: t`If off: each measures 1 by itself, with a chance of 1/4.`,
    },
    {
      kind: 'slider',
      id: 'noise',
      value: 0,
      min: 0,
      max: 100,
      step: 5,
      unit: '%',
      label: t`Qubits that the relay turns into noise`,
    },
  ],
  runs: {
    kind: 'quantum',
    title: t`Three experiments, and a real connection`,
    setup: {
      photons: 2_000,
      interceptedShare: { $: 'intercepted', times: 0.01 },
      elections: 1_000,
      state: { $: 'entangled', on: 'entangled', off: 'separate' },
      qubits: 2_000,
      noiseShare: { $: 'noise', times: 0.01 },
    },
  },
  holds: { says: t`Both keys are equal, each election has one leader, and each qubit arrives as it was.` },
  breaks: {
    without: 'intercepted',
    // The removed assumption's name in the verdict.
    called: t`Nobody measures the photons on their way`,
    settings: { intercepted: 100 },
    runsMax: 3,
    says: t`Eve measures every photon: a quarter of the bits are wrong, and the key is thrown away.`,
  },
} satisfies Scenario
