// @ts-check
// The types of a report's data, which sim/tools/output/report_data.cpp writes, and of what is made of it.

/**
 * @typedef {{ value: number | string | null, within?: number | null, letters?: string, text?: string,
 *   seeds?: number }} Estimate
 * @typedef {{ pointer: string, title: string, label: string | undefined, phrase: string }} Metric
 * @typedef {{ title: string, name?: string, number?: boolean, long?: boolean, optional?: boolean }} Column
 * @typedef {string | { code: string }} Cell
 * @typedef {{ caption: string, columns: Column[], rows: Cell[][], note?: string }} Table
 * @typedef {{ columns: Column[], rows: string[][] }} TerminalTable
 * @typedef {{ label: string, text: string }} Fact
 * @typedef {{ table?: TerminalTable, label?: string, text?: string }} Finding
 */

/**
 * @typedef {object} Point
 * @property {string} label
 * @property {string[]} names of its settings' values
 * @property {Record<string, Estimate>} metrics by JSON pointer
 * @property {number} [runs]
 * @property {{ position: number, flag: string }} [standing]
 * @property {object} [placed]
 * @property {SizedCluster} [sized]
 * @property {{ interval_s: number, completed: number[] } | null} [timeline]
 */

/**
 * See sim/tools/output/sizing_output.h. The numbers are null if no size has headroom.
 * @typedef {Record<'nodes' | 'caches' | 'routers' | 'cores' | 'price' | 'normal_nodes', number | null> &
 *   { limit: string, challenge: string, strength: string, recommended: boolean, estimate?: boolean }} SizedCluster
 */

/**
 * See sim/tools/output/scorecard_text.h. Only a cell with a result has the optional members.
 * @typedef {'holds' | 'tight' | 'fails' | 'undecided' | 'none'} CellMark
 * @typedef {{ challenge: string, state: 'holds' | 'fails' | 'undecided' | 'skipped' | 'no_result', text: string, reason: string,
 *   mark: CellMark, applicable?: boolean,
 *   point?: number, file?: string, seed?: number, seeds?: number, failed_seeds?: number, utilization?: number | null,
 *   resource?: string, errors?: number | null, errors_before?: number | null, demand?: number | null, values?: string }} ScorecardCell
 * @typedef {{ text: string, set?: string }} Strength
 * @typedef {{ name: string, headroom: number | null, limiting_challenge: string, cells: ScorecardCell[],
 *   measurements?: { label: string, metric: string, value: number | string | null, text: string, demand?: number | null }[],
 *   growth_limit?: number | string | null }} ScoredDesign
 * @typedef {{ title: string, challenges: string[], designs: ScoredDesign[], result: string, recommended: string | null,
 *   closest: string | null, verdict: string[], price: string, legend: string, measurements_legend?: string,
 *   conditions: Record<string, unknown>, wanted_headroom?: number, quick?: boolean, strengths?: Record<string, Strength>,
 *   breaking_point?: { design: string, strengths: Strength[], cores: number | null, lower_bound: boolean } | null }} Scorecard
 */

/**
 * See sim/tools/output/decision.h.
 * @typedef {object} Decision
 * @property {TerminalTable | null} designs
 * @property {TerminalTable | null} queries
 * @property {TerminalTable | null} conditions
 * @property {string[]} caveats
 * @property {string[]} [legend]
 * @property {string[]} verdicts
 * @property {string} reason
 * @property {string[]} trade_offs
 * @property {string} [finding] the winner in a sentence, without its full stop
 * @property {TerminalTable | null} [scaling]
 */

/**
 * See advisor/plan/plan_json.h and plan_tables.h.
 * @typedef {Record<string, number>} Reach the shares of calls by how they are routed
 * @typedef {{ name: string, sql?: string }} Statement
 * @typedef {Statement & { share: number, reach: Reach, cross_shard_join?: boolean }} Call
 * @typedef {{ kind: string, subject: string, problem: string, fix: string, statements: Statement[] }} WorkItem
 * @typedef {{ name: string, bytes: number, role: string, family?: number, shard_key?: string,
 *   key_from?: string, lookups?: string[] }} PlannedTable
 * @typedef {{ name: string, reach: Reach, tables: PlannedTable[], calls: Call[], work: WorkItem[] }} Plan
 * @typedef {{ verdict: string, notes?: string[], calls_per_s?: number | null }} Today
 * @typedef {{ options: TerminalTable | null, changes: TerminalTable | null, roles: TerminalTable }} PlanTables
 * @typedef {{ plans: Plan[], tables: PlanTables, caveat: string, search_rule: string, assumptions?: string[],
 *   today?: Today }} Sharding
 * @typedef {{ product: string, what: string, when: string, errs: string }} Omission
 */

/**
 * See sim/tools/output/chart_choice.h. A mark has indices into `x.ticks`, `series` and `panels`.
 * Ticks have positions if the setting is a number. Only scorecard_sweep.js sets a `scale`, a `threshold`, `fails`, and
 * `maxSeries` for print.
 * @typedef {{ low: number, high: number, log: boolean, ticks: { at: number, text: string }[] }} Scale
 * @typedef {{ title: string, unit: string, scale?: Scale, threshold?: number }} Axis
 * @typedef {{ x: number, series: number, panel: number, value: number | string,
 *   low: number | string | null, high: number | string | null, text: string, fails?: boolean }} ChartMark
 * @typedef {{ id: string, metric: string, y: Axis, x: Axis & { ticks: { text: string, at?: number }[] },
 *   series: string[], panels: string[], marks: ChartMark[], maxSeries?: number }} SweepChart
 */

/**
 * @typedef {object} Section
 * @property {string} name
 * @property {string} question
 * @property {string} [title] tells it from other sections with the same question
 * @property {string} [source]
 * @property {string} answer
 * @property {{ passed: boolean, text: string }[]} expect
 * @property {{ setting: string, text: string, at?: string }[]} warnings
 * @property {{ of?: string, simulated?: string, given?: string, assumed?: string, assumptions?: { topic: string, values: string[] }[], failure?: string, plan?: string }} [setup]
 * @property {{ pointer: string, title: string }[]} settings
 * @property {Metric[]} metrics
 * @property {Point[]} points
 * @property {{ metric?: string, summary?: string[], groups?: { leaders: number[], order: number[] }[] } | undefined} ranking
 * @property {Decision} [decision]
 * @property {Scorecard[]} [scorecards]
 * @property {string[]} [facts] what the answer of a single run omits
 * @property {Finding[]} [findings] what the terminal prints besides the decision
 * @property {Sharding} [sharding]
 * @property {Omission[]} [not_modeled]
 * @property {SweepChart[]} [chosen] the charts that the user asked for
 * @property {SweepChart[]} [compact] the charts of a grid for --narrow
 */

/**
 * See figures.js and svg.js. An overview precedes the figures that it sums up, and --paper omits it if it does not fit.
 * @typedef {{ tag: string, attributes: any, children: any[] }} Mark
 * @typedef {{ paper: string, ink: string, faint: string, line: string, series: string[] }} Theme
 * @typedef {{ id: string, title: string, metric?: string, note?: string, reading?: string, hasNumbers?: boolean,
 *   isScorecard?: boolean, isOverview?: boolean, rows?: object[], draw?: (view: { width: number, theme: Theme }) => Mark }} Figure
 */

export {};
