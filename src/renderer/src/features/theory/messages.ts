/**
 * The messages of the theory page. Like those of the scenarios, they are English and Chinese pairs, and load with the
 * page.
 */
import { useI18n } from 'vue-i18n'
import type { Text } from '#managed/theory'

const MESSAGES = {
  title: { en: 'Theory', zh: '理论' },
  intro: { en: 'Every statement runs, and a checker says yes or no.', zh: '每条论断都能运行，由检查器判定是否成立。' },
  standing: { en: '{n} of {all} stand.', zh: '{all} 条中已验证 {n} 条。' },
  amiss: { en: 'Not as the theory says: {numbers}.', zh: '结果与理论不符：{numbers}。' },
  left: { en: 'Not run yet: {n}.', zh: '尚未运行：{n} 条。' },
  firstLesson: { en: 'Start here', zh: '从这里开始' },
  runAll: { en: 'Run all', zh: '全部运行' },
  runLeft: { en: 'Run all that are left', zh: '运行其余全部' },
  runOne: { en: 'Run “{title}”', zh: '运行“{title}”' },
  stop: { en: 'Stop', zh: '停止' },
  cancel: { en: 'Cancel', zh: '取消' },
  present: { en: 'Present', zh: '演示' },
  presentChapter: { en: 'Present a chapter', zh: '演示一章' },
  openFile: { en: 'Open a file', zh: '打开文件' },
  notOpened: { en: 'The file was not opened', zh: '未能打开文件' },
  saveFile: { en: 'Save as a file', zh: '保存为文件' },
  notSaved: { en: 'The file was not saved', zh: '未能保存文件' },
  copyLink: { en: 'Copy the link', zh: '复制链接' },
  find: { en: 'Find, or paste a link', zh: '查找，或粘贴链接' },
  show: { en: 'Show', zh: '显示' },
  all: { en: 'All', zh: '全部' },
  notRun: { en: 'Not run', zh: '未运行' },
  toLookAt: { en: 'To look at', zh: '需要查看' },
  noCard: { en: 'No scenario matches.', zh: '没有符合条件的场景。' },
  notRunYet: { en: 'not run yet', zh: '尚未运行' },
  waits: { en: 'waits', zh: '等待中' },
  running: { en: 'running', zh: '运行中' },
  runOf: { en: 'run {n} of {all}', zh: '第 {n} 次，共 {all} 次' },
  holds: { en: 'holds', zh: '成立' },
  breaks: { en: 'breaks as it must', zh: '如期失效' },
  foundNone: { en: 'no counterexample', zh: '没有反例' },
  foundOne: { en: 'counterexample found', zh: '找到了反例' },
  shouldHold: { en: 'should hold, did not', zh: '应当成立，却没有' },
  shouldBreak: { en: 'should break, did not', zh: '应当失效，却没有' },
  undecided: { en: 'undecided', zh: '无法判定' },
  failed: { en: 'could not run', zh: '未能运行' },
  seconds: { en: '{n} s', zh: '{n} 秒' },
  milliseconds: { en: '{n} ms', zh: '{n} 毫秒' },
  legend: { en: 'How to read a card', zh: '如何读卡片' },
  legendHolds: {
    en: 'With all assumptions in force, the checker found nothing wrong.',
    zh: '所有假设都满足时，检查器没有发现问题。',
  },
  legendBreaks: {
    en: 'One assumption was taken away, and the checker said no. A checker that never says no proves nothing.',
    zh: '去掉一条假设后，检查器判定不成立。从不说“不”的检查器什么也证明不了。',
  },
  legendReal: { en: 'The scenario starts real processes on this machine.', zh: '该场景会在本机启动真实进程。' },
  walk: { en: 'Walk through the cards', zh: '在卡片间移动' },
  openCard: { en: 'Open the scenario', zh: '打开场景' },
  runCard: { en: 'Run both halves', zh: '运行成立与失效两部分' },
  previous: { en: 'Previous scenario', zh: '上一个场景' },
  next: { en: 'Next scenario', zh: '下一个场景' },
  placeOf: { en: '{n} of {all}', zh: '{n} / {all}' },
  toCards: { en: 'Back to the cards', zh: '返回卡片' },
  explanation: { en: 'Explanation', zh: '讲解' },
  source: { en: 'Source: {source}.', zh: '出处：{source}。' },
  assumptions: { en: 'Assumptions', zh: '假设' },
  takeAway: { en: 'Break it', zh: '让它失效' },
  restore: { en: 'Restore them', zh: '恢复假设' },
  otherHalf: { en: 'Break it, or restore the assumptions', zh: '让它失效，或恢复假设' },
  anotherSeed: { en: 'Another seed', zh: '换一个种子' },
  seed: { en: 'seed {n}', zh: '种子 {n}' },
  fork: { en: 'Fork', zh: '分叉' },
  forked: {
    en: 'Forked: {faults}. A copied link or a saved file holds the run without the fork.',
    zh: '已分叉：{faults}。链接和文件保存的是分叉之前的运行。',
  },
  forkHint: {
    en: 'The run stays the same up to this moment. The checkers judge the new run.',
    zh: '此刻之前的运行保持不变，检查器将重新判定新的运行。',
  },
  group: { en: 'Group', zh: '组' },
  inGroup: { en: '{fault} (group {n})', zh: '{fault}（第 {n} 组）' },
  leaderFault: { en: 'The leader crashes', zh: '领导者崩溃' },
  majorityFault: { en: 'A majority crashes', zh: '多数成员崩溃' },
  allFault: { en: 'All members are cut off', zh: '全部成员被网络隔开' },
  groupForkHint: {
    en: 'Groups share nodes, so the fault can also reach other groups.',
    zh: '各组共用节点，因此故障也可能波及其他组。',
  },
  groupsStart: { en: 'The groups are still starting. Go to a later moment.', zh: '各组仍在启动，请前进到稍后的时刻。' },
  unfork: { en: 'Undo the fork', zh: '撤销分叉' },
  play: { en: 'Play or pause', zh: '播放或暂停' },
  step: { en: 'One step back or on', zh: '后退或前进一步' },
  guess: { en: 'Your guess, before it plays', zh: '播放之前，先猜一猜' },
  skip: { en: 'Show the verdict', zh: '直接看结论' },
  guessedRight: { en: 'You guessed right: {answer}', zh: '你猜对了：{answer}' },
  guessedWrong: { en: 'You guessed “{guess}”. The answer: {answer}', zh: '你猜的是“{guess}”。答案是：{answer}' },
  verdict: { en: 'Verdict', zh: '结论' },
  working: { en: 'The scenario runs.', zh: '场景正在运行。' },
  broke: { en: 'The run failed: {message}', zh: '运行失败：{message}' },
  reason: { en: 'The smallest reason', zh: '最小的依据' },
  goThere: { en: 'Show this moment', zh: '查看这一时刻' },
  search: { en: 'Can it be broken?', zh: '能推翻它吗？' },
  searchStart: { en: 'Search', zh: '搜索' },
  searchCancelled: { en: 'Cancelled.', zh: '已取消。' },
  searched: { en: 'No counterexample in {n} of {all} runs.', zh: '已搜索 {n} 次（共 {all} 次），没有找到反例。' },
  requests: { en: 'Requests of the clients', zh: '客户端的请求' },
  noAnswer: { en: 'no answer', zh: '无答复' },
  refused: { en: 'refused', zh: '被拒绝' },
  nothing: { en: 'nothing', zh: '空' },
  slides: { en: 'Previous or next slide', zh: '上一页或下一页' },
  slideKeys: { en: '← → slides · {keys} · Tab assumptions · Esc ends', zh: '← → 翻页 · {keys} · Tab 假设 · Esc 结束' },
  filmKeys: { en: 'Space plays · N steps · S another seed', zh: '空格 播放 · N 单步 · S 换种子' },
  realKey: { en: 'R real processes', zh: 'R 真实进程' },
  endPresenting: { en: 'End the presentation', zh: '结束演示' },
  runOnReal: { en: 'Run it on real processes', zh: '在真实进程上运行' },
  runOrCancel: { en: 'Run it on real processes, or cancel', zh: '在真实进程上运行，或取消' },
  realHint: {
    en: 'A cluster starts in a scratch folder on this machine, and is removed afterwards.',
    zh: '将在本机的临时目录中启动一个集群，结束后自动清除。',
  },
  notOnReal: { en: 'Only the simulator can run it with these assumptions.', zh: '这组假设只能在模拟器中运行。' },
  toSimulation: { en: 'Back to the simulation', zh: '返回模拟' },
  steps: { en: 'Steps', zh: '步骤' },
  starting: { en: 'The cluster starts.', zh: '集群正在启动。' },
  noProcess: { en: 'No process runs yet.', zh: '还没有进程在运行。' },
  timeLeft: { en: 'about {n} s left', zh: '还剩约 {n} 秒' },
  skipGuess: { en: 'Skip the guess', zh: '不猜了' },
  onReal: { en: 'On real processes', zh: '真实进程' },
} as const satisfies Record<string, Text>

export type TheoryMessageKey = keyof typeof MESSAGES

type Values = Readonly<Record<string, string | number>>

/** Replaces each `{name}` for which a value is given. The text may quote a link, so a name can be any string. */
export const interpolate = (text: string, values: Values, locale: string): string =>
  text.replace(
    /\{(\w+)\}/g,
    (whole, name: string) => (Object.hasOwn(values, name) ? values[name] : null)?.toLocaleString(locale) ?? whole,
  )

export function useTheoryMessages() {
  const { locale } = useI18n()
  function localize(what: TheoryMessageKey | Text, values: Values = {}): string {
    const text = typeof what === 'string' ? MESSAGES[what] : what
    return interpolate(locale.value === 'en' ? text.en : text.zh, values, locale.value)
  }
  return { localize }
}
