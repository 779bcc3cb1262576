// @ts-check
// What the page exchanges with the module about the six problems; see laboratory_module.js.

/** @import { CellMark, Finding } from './types.js' */

/**
 * @typedef {{ name: string, question: string, designs: string[], challenges: string[], file: any }} Problem
 * @typedef {{ problem: string, design: string, challenge?: string, at?: string[], set: string[] }} CellRequest
 * @typedef {{ config: any, nodes: number, duration_s: number, requests: number, events: number }} CellPlan
 */

/**
 * `cpu` is in percent, by frame and node. A frame's `state` has a letter for each node: up, down or absent.
 * @typedef {{ zones: string[], zone: number[], end_s: number[], cpu: number[][], state: string[] }} Replay
 * @typedef {{ metrics: string, demand: string, warnings: string[], replay?: Replay }} CellResult
 */

/**
 * What the command says of the designs that have a result. The first line of `verdict` is its sentence, and only a
 * challenge has `cells`, by design.
 * @typedef {{ state: string, mark: CellMark, text: string, reason: string, moves: string, trade_offs: string }} JudgedCell
 * @typedef {{ verdict?: string[], findings?: Finding[], cells?: Record<string, JudgedCell>, error?: string }} Comparison
 */

/**
 * A worker's answer has a result, an error or `isTooLong`.
 * @typedef {{ plan?: CellPlan, result?: CellResult, error?: string, isTooLong?: boolean }} CellAnswer
 * @typedef {{ packed: string, problems: Problem[], opening: (CellAnswer & { cell: CellRequest })[],
 *   openingComparison: Comparison }} StoredProblems
 */

export {};
