using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Cluster.Tests.Search;

/// <summary>
/// A 128-bit hash of everything that an object can reach, read by reflection, so that a search can recognize a state of the real
/// code. A new field counts without anyone listing it. The framework's collections count by their elements, not by their layout.
/// </summary>
/// <param name="isIgnored">Fields that never change what the object does, such as statistics and pools.</param>
/// <param name="contentsOf">What counts in place of an object, such as a table's entries; mostly the object itself.</param>
internal sealed class Fingerprint(Func<FieldInfo, bool> isIgnored, Func<object, object> contentsOf)
{
    private const BindingFlags OwnFields =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private readonly Dictionary<Type, Shape> _shapes = [];
    private readonly Dictionary<object, int> _visited = new(ReferenceEqualityComparer.Instance);
    private ulong _low;
    private ulong _high;

    public UInt128 Of(object root)
    {
        (_low, _high) = (1, 2);
        _visited.Clear();
        Visit(root);
        return new UInt128(_high, _low);
    }

    /// <summary>Mixes a word into a hash, so that each bit of both affects each bit of the result.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static ulong Mix(ulong hash, ulong word)
    {
        ulong mixed = (hash ^ word) * 0xBF58476D1CE4E5B9UL;
        mixed = (mixed ^ (mixed >> 29)) * 0x94D049BB133111EBUL;
        return (mixed ^ (mixed >> 32)) + 0x9E3779B97F4A7C15UL;
    }

    private void Add(ulong word) => (_low, _high) = (Mix(_low, word), Mix(_high, ~word + _low));

    private void Visit(object? value)
    {
        switch (value)
        {
            case null:
                Add(0);
                break;
            case string text:
                Add((ulong)text.Length);
                foreach (char letter in text)
                {
                    Add(letter);
                }

                break;
            case ulong word:
                Add(word);
                break;
            case double real:
                Add(BitConverter.DoubleToUInt64Bits(real));
                break;
            case IConvertible number:
                Add((ulong)number.ToInt64(null));
                break;
            default:
                VisitComposite(contentsOf(value));
                break;
        }
    }

    private void VisitComposite(object value)
    {
        Shape shape = ShapeOf(value.GetType());
        Add(shape.Number);
        if (!shape.IsValue && !_visited.TryAdd(value, _visited.Count))
        {
            Add((ulong)_visited[value]);
        }
        else if (value is Delegate function)
        {
            Add((ulong)function.Method.MetadataToken);
            Visit(function.Target);
        }
        else if (shape.IsCollection)
        {
            foreach (object? element in (IEnumerable)value)
            {
                Visit(element);
            }

            Add(ulong.MaxValue);
        }
        else
        {
            foreach (FieldInfo field in shape.Fields)
            {
                Visit(field.GetValue(value));
            }
        }
    }

    private Shape ShapeOf(Type type)
    {
        if (!_shapes.TryGetValue(type, out Shape? shape))
        {
            List<FieldInfo> fields = [];
            for (Type? level = type; level is not null; level = level.BaseType)
            {
                fields.AddRange(level.GetFields(OwnFields).Where(field => !isIgnored(field)));
            }

            bool isCollection = type.IsArray
                || (type.Namespace == "System.Collections.Generic" && type.IsAssignableTo(typeof(IEnumerable)));
            shape = new Shape((ulong)_shapes.Count + 1, type.IsValueType, isCollection, [.. fields]);
            _shapes.Add(type, shape);
        }

        return shape;
    }

    private sealed record Shape(ulong Number, bool IsValue, bool IsCollection, FieldInfo[] Fields);
}
