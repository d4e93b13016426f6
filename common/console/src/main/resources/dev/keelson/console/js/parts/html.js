// The template tag of all components. It creates elements and text nodes, and never parses data as HTML.
import htm from 'htm';
import { h } from 'preact';

/** @typedef {import('preact').ComponentChildren} Children */

export const html = htm.bind(h);

/** Joins the class names that are not false or empty. @param {unknown[]} names */
export const classes = (...names) => names.filter(Boolean).join(' ');
