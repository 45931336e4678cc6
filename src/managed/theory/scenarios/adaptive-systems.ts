/** Theory scenario: an adaptive failure detector stays accurate on a noisy link, where a fixed timeout does not. */
import type { Scenario } from '../scenario'

export default {
  id: 'adaptive-systems',
  number: 34,
  chapter: 'trends',
  seed: 1,
  picture: 'noisy-day',
  takesSeconds: 0.1,
  title: { en: 'Adaptive systems', zh: '自适应系统' },
  formula: 'timeout = clamp(k · max(response times), least, most)',
  explanation: [
    {
      en: 'A failure detector cannot distinguish a slow member from a dead one. It can only choose how long to wait: a short timeout accuses healthy members, and a long one notices failures late.',
      zh: '故障检测器无法区分慢成员和已故障的成员，它只能选择等待多久：超时太短会误判健康的成员，太长则发现故障太晚。',
    },
    {
      en: 'An adaptive detector follows the link. Here a member is polled every second for a day. The timeout falls while the link is quiet, and rises when pauses begin at 08:00. At midnight the member really hangs.',
      zh: '自适应检测器会跟随链路变化。这里，一个成员在一天内每秒被轮询一次。链路平静时超时逐渐缩短，08:00 开始出现停顿后又随之延长。午夜时，该成员真的挂起了。',
    },
    {
      en: 'Adaptation needs a long memory, because pauses are rare, and a bound, or a failing link would teach the detector to wait forever. The link is a model; the detector is the one that Quorate uses for attached members.',
      zh: '自适应需要很长的记忆，因为停顿很少见；也需要上限，否则逐渐恶化的链路会让检测器学会无限等待。链路是模型，检测器则是 Quorate 用于已接入成员的那一个。',
    },
  ],
  source: 'Chen, Toueg and Aguilera, On the Quality of Service of Failure Detectors, 2002',
  guess: {
    question: {
      en: 'One response in twenty is delayed by up to 1.6 s. How often does a fixed timeout of 1 s accuse the member in half a day?',
      zh: '每二十次响应中有一次最多延迟 1.6 秒。固定 1 秒的超时在半天内会误判多少次？',
    },
    options: [
      { en: 'A few times', zh: '几次' },
      { en: 'Dozens of times', zh: '几十次' },
      { en: 'Hundreds of times', zh: '数百次' },
    ],
    answer: 2,
  },
  assumptions: [
    {
      kind: 'slider',
      id: 'pause',
      value: 1_600,
      min: 400,
      max: 2_000,
      step: 400,
      label: { en: 'Longest pause, ms', zh: '最长停顿（毫秒）' },
    },
    {
      kind: 'switch',
      id: 'learns',
      value: true,
      label: { en: 'The timeout is learnt', zh: '超时通过学习得到' },
      hint: { en: 'If off: it is always 1 s.', zh: '关闭后，超时始终为 1 秒。' },
    },
  ],
  runs: {
    kind: 'noisy-day',
    title: { en: 'A link that grows noisy', zh: '逐渐变得嘈杂的链路' },
    setup: { pauseMs: { $: 'pause' }, timeout: { $: 'learns', on: 'learnt', off: 'fixed' } },
  },
  holds: {
    says: {
      en: 'The member is wrongly suspected at most once a day, and its hang is noticed within the bound.',
      zh: '该成员一天内最多被误判一次，而它的挂起在上限之内被发现。',
    },
  },
  breaks: {
    without: 'learns',
    settings: { learns: false },
    runsMax: 1,
    says: {
      en: 'A fixed timeout accuses a healthy member all afternoon.',
      zh: '固定的超时整个下午都在误判健康的成员。',
    },
  },
} satisfies Scenario
