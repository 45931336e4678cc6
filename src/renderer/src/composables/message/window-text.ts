/**
 * The console words its texts once, for the command line and receivers too. Here its commands and flags become the
 * window's pages and fields. Rewriting on display also covers stored runs, and sites with another version. Those of
 * other programs stay as they are.
 */
import { translateConsoleText } from './console-text'

type Rewrite = readonly [pattern: RegExp, replacement: string]

const SETTING = String.raw`quorate cluster (?:operator|service)(?: CLUSTER --replication-user \S+ --replication-password-file FILE| --replication-user| .+? --start COMMAND)?`
const ASIDE: Rewrite = [
  / ?[(（](?:(?:to try now: |立即尝试：)?quorate [^)）]+|--(?:copy-key|max-pause|accept-loss|confirm 名称))[)）]/g,
  '',
]

/** Applied in order. */
const ENGLISH: readonly Rewrite[] = [
  ASIDE,
  [
    /in (?:its|the) (?:Settings|Operations) tab, or with: quorate cluster .+/g,
    'under Settings > Permissions and logins.',
  ],
  [/--host, --pgdata, --bin-dir and --run-as/g, 'the SSH host, both directories and the system user'],
  [/--pgdata and --run-as/g, 'the data directory and the system user'],
  [/see --host and --pgdata of/g, 'set its SSH host and data directory with'],
  [new RegExp(String.raw`(?: with)?:? ${SETTING}(?=,)`, 'g'), ' under Settings > Permissions and logins'],
  [new RegExp(String.raw`(?: with)?:? ${SETTING}\.?`, 'g'), ' under Settings > Permissions and logins.'],
  [/(?:, or with|\. See):? quorate (?:route list|operations)\.?/g, '.'],
  [/See: quorate route list/g, 'See the Services page.'],
  [/with quorate service list/g, 'on the Services page'],
  [/See quorate operations show \w+/g, 'See the Operations tab'],
  [/(?: with)?: quorate operations.*/g, ', in the Operations tab.'],
  [/run: quorate approve \w+/g, 'approve it in the Operations tab.'],
  [/: quorate plan CLUSTER \w+(?: --all)?\.?/g, ', from the Operate menu.'],
  [/with quorate plan CLUSTER remove MEMBER/g, 'from the Operate menu'],
  [/run quorate plan CLUSTER promote MEMBER/g, 'promote it'],
  [/, in the Lab or with the command quorate cluster member refill/g, ''],
  [/quorate cluster recover/g, 'the plan of a recovery'],
  [/: quorate cluster forget CLUSTER MEMBER/g, ', forget it in its member panel'],
  [/in the cluster’s menu, or run quorate cluster add-address.+/g, 'in the cluster’s Settings.'],
  [
    / with quorate cluster add-address|, or specify the addresses of both on the command line/g,
    ' in the cluster’s Settings',
  ],
  [/under the credentials of the cluster, or give it with --db-password-file/g, 'under Edit connection'],
  [/quorate function runs --failed/g, 'the failed runs on the Functions page'],
  [/: quorate function runs --run \S+/g, ' on the Functions page.'],
  [/`quorate function call`/g, 'the command line'],
  [/Run quorate doctor to check the installation/g, 'Check the installation under Settings > System'],
  [/with quorate alerts receivers add, in the window,/g, 'under Incidents > Receivers,'],
  [/quorate alerts receivers test \S+/g, 'open Incidents > Receivers.'],
  [/Raise historySize/g, 'Raise the size limit'],
  [/(?:plan(?: again)? with|add|use) --waive [\w-]+\.?/g, 'select “Proceed without this check”.'],
  [/with --waive [\w-]+/g, 'with “Proceed without this check”'],
  [/--waive [\w-]+\.?/g, 'select “Proceed without this check”.'],
  [/plan it with --accept-loss/g, 'select “Accept the loss of acknowledged writes”'],
  [/with --to, or leave (?:it|that) out/g, 'under “Hand over to”, or “Best candidate”'],
  [/Leave out --to/g, 'Choose “Best candidate”'],
  [/with --to\b/g, 'under “Hand over to”'],
  [/with --group\b/g, 'under “Group”'],
  [/ with --file\b|: --confirm NAME/g, ''],
  [/its --file\b/g, 'its file'],
  [/(member or|chooses:) --all\b/g, '$1 “All members, one at a time”'],
  [/--max-pause/g, '“Longest write pause”'],
]

const CHINESE: readonly Rewrite[] = [
  ASIDE,
  [/“(?:设置|操作)”页中([^，]+)，或运行：quorate cluster .+/g, '“设置 > 权限与账号”中$1。'],
  [/ --host、--pgdata、--bin-dir 和 --run-as/g, ' SSH 主机、数据目录、程序目录和系统用户'],
  [/ --pgdata 和 --run-as/g, '数据目录和系统用户'],
  [/的 --host 和 --pgdata/g, '中的 SSH 主机和数据目录'],
  [new RegExp(`用此命令(.{2})：${SETTING} ?`, 'g'), '在“设置 > 权限与账号”中$1。'],
  [new RegExp(`用 ${SETTING} `, 'g'), '在“设置 > 权限与账号”中'],
  [new RegExp(` ?${SETTING} ?`, 'g'), '“设置 > 权限与账号”'],
  [/，或运行：quorate route list/g, '。'],
  [/：quorate route list/g, '“服务”页。'],
  [/用 quorate service list /g, '在“服务”页'],
  [/或用 quorate operations /g, ''],
  [/运行 quorate operations /g, '在“操作”页'],
  [/ quorate operations show \w+/g, '“操作”页'],
  [/：quorate operations.*/g, '（见“操作”页）。'],
  [/运行：quorate approve \w+/g, '在“操作”页批准。'],
  [/：quorate plan CLUSTER \w+(?: --all)?。?/g, '（见“运维”菜单）。'],
  [/用 quorate plan CLUSTER remove MEMBER /g, '在“运维”菜单中'],
  [/运行 quorate plan CLUSTER promote MEMBER/g, '提升它'],
  [/：在实验室中操作，或使用命令 quorate cluster member refill/g, ''],
  [/quorate cluster recover /g, '恢复计划'],
  [/运行 quorate cluster forget CLUSTER MEMBER/g, '在成员面板中将其移出列表'],
  [/菜单(中选择“添加成员地址”)，或运行 quorate .+/g, '设置$1。'],
  [/用 quorate cluster add-address /g, '在集群设置中'],
  [/集群的凭据中重新输入，或通过 --db-password-file 提供/g, '“编辑连接”中重新输入'],
  [/ quorate function runs --failed/g, '“函数”页中失败的运行'],
  [/：quorate function runs --run \S+/g, '（见“函数”页）。'],
  [/ quorate function call /g, '命令行'],
  [/运行 quorate doctor /g, '在“设置 > 系统”中'],
  [/用 quorate alerts receivers add、在窗口中/g, '在“事故 > 接收器”中'],
  [/(?:命令)?：quorate alerts receivers test \S+/g, '：见“事故 > 接收器”。'],
  [/ historySize/g, '大小上限'],
  [/(?:加上 |使?用 )?--waive [\w-]+ ?/g, '勾选“豁免此项检查”'],
  [/省略 --to/g, '让 Quorate 选择成员'],
  [/用 --to /g, '在“切换到”中'],
  [/用 --group /g, '在“组”中'],
  [/用 --file /g, ''],
  [/其 --file /g, '其文件'],
  [/(成员或|：) ?--all\b/g, '$1全部成员'],
  [/ ?--max-pause ?/g, '“写入暂停上限”'],
]

/** Drivers describe a blocking session in phrases, between the engine's own names and states. */
const BLOCKER = /(?:pid|session) [\d?]+ \(|the prepared transaction '|oldest open transaction \(/
const CHINESE_BLOCKER: readonly Rewrite[] = [
  [/blocked by /g, '阻塞者：'],
  [/, which waits for /g, '，它在等待 '],
  [/the prepared transaction '/g, "预备事务 '"],
  [/oldest (?:open )?transaction:? /g, '最早的事务：'],
  [/ is held by (?=session)/g, ' 的持有者：'],
  [/\bsession (?=\d+ \()/g, '会话 '],
  [/(?<=\(|, )user /g, '用户 '],
  [/transaction (\d+) s old/g, '事务已持续 $1 秒'],
  [/waits for an exclusive lock/g, '在等待排他锁'],
  [/holds an exclusive lock/g, '持有排他锁'],
]

const ERRNO_WORDS: Readonly<Record<string, readonly [en: string, zh: string]>> = {
  ECONNRESET: ['connection reset', '连接被重置'],
  ECONNREFUSED: ['connection refused', '连接被拒绝'],
  ECONNABORTED: ['connection aborted', '连接已中止'],
  EPIPE: ['connection closed', '连接已关闭'],
  ETIMEDOUT: ['timed out', '超时'],
  EHOSTUNREACH: ['host unreachable', '主机不可达'],
  ENETUNREACH: ['network unreachable', '网络不可达'],
  ENOTFOUND: ['unknown host', '未知主机'],
  EAI_AGAIN: ['name lookup failed', '域名解析失败'],
  EADDRINUSE: ['address already in use', '地址已被占用'],
  EADDRNOTAVAIL: ['address not available', '地址不可用'],
  EACCES: ['permission denied', '没有权限'],
  EPERM: ['operation not permitted', '操作不被允许'],
  ENOENT: ['no such file or directory', '文件或目录不存在'],
  ENOSPC: ['no space left on device', '磁盘空间不足'],
  EROFS: ['read-only file system', '文件系统只读'],
  EMFILE: ['too many open files', '打开的文件过多'],
  EHOSTDOWN: ['host is down', '主机已宕机'],
  ENETDOWN: ['network is down', '网络已断开'],
  EPROTO: ['protocol error', '协议错误'],
  EISDIR: ['illegal operation on a directory', '这是一个目录'],
  ENOTDIR: ['not a directory', '不是目录'],
  EEXIST: ['file already exists', '文件已存在'],
  EBUSY: ['resource busy or locked', '资源被占用'],
  EDQUOT: ['disk quota exceeded', '超出磁盘配额'],
  ENOMEM: ['not enough memory', '内存不足'],
  CERT_HAS_EXPIRED: ['certificate has expired', '证书已过期'],
  DEPTH_ZERO_SELF_SIGNED_CERT: ['self-signed certificate', '自签名证书'],
  SELF_SIGNED_CERT_IN_CHAIN: ['unknown authority', '未知的 CA'],
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: ['unknown authority', '未知的 CA'],
  ERR_TLS_CERT_ALTNAME_INVALID: ['issued for another name', '证书名称不符'],
  EIO: ['i/o error', 'I/O 错误'],
}
/** Node puts the system call before the code, and may put the code's meaning after it. */
const ERRNOS = Object.entries(ERRNO_WORDS).map(([code, words]) => ({
  pattern: new RegExp(
    String.raw`\b(?:(?:read|write|connect|listen|bind|getaddrinfo) )?${code}\b(?:: ${words[0]})?`,
    'g',
  ),
  words,
}))

export function withErrnoWords(text: string, language: string): string {
  if (!/[A-Z]{3}/.test(text)) return text
  return ERRNOS.reduce(
    (worded, { pattern, words }) => worded.replace(pattern, words[language === 'zh-CN' ? 1 : 0]),
    text,
  )
}

export function windowText(text: string, language: string): string {
  const isChinese = language === 'zh-CN'
  const rewritten = [
    ...(/quorate |--|historySize|command line/.test(text) ? (isChinese ? CHINESE : ENGLISH) : []),
    ...(isChinese && BLOCKER.test(text) ? CHINESE_BLOCKER : []),
  ].reduce((each, [pattern, replacement]) => each.replace(pattern, replacement), text)
  // A Chinese text may quote an error or a reason of the console. A single word is a name.
  const translateQuoted = (run: string): string => (run.includes(' ') ? translateConsoleText(run, language) : run)
  return withErrnoWords(isChinese ? rewritten.replace(/[!-~][ -~’…]*[!-~]/g, translateQuoted) : rewritten, language)
}
